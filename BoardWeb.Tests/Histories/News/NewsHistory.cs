using Connect.BoardWeb.Tests.Histories.Actions;
using Connect.BoardWeb.Tests.Histories.Model;
using Connect.BoardWeb.Tests.Histories.TwoSides;
using Connect.BoardWeb.Tests.Integrations.Inbox;

namespace Connect.BoardWeb.Tests.Histories.News;

/// <summary>Three new members write and read on two sides, whose replication pauses at times (docs/internals/histories.md).</summary>
internal sealed class NewsHistory
{
    private const int Length = 60;

    /// <summary>The chances after each action, in percent.</summary>
    private const int Pauses = 15,
        Resumes = 20;

    private readonly List<string> _log = [];
    private readonly NewsModel _model = new();
    private readonly Dictionary<Person, Writer> _people = [];
    private readonly MailingSides _boards;
    private readonly int _seed;
    private readonly Scene _scene;
    private readonly NewsCheck _check;

    public NewsHistory(MailingSides boards, int seed)
    {
        (_boards, _seed) = (boards, seed);
        _scene = new(new(seed), _log) { BeforeRequest = AgreeOnTime };
        _scene.Administrator.Program = Sides.Administrator;
        _check = new(_model, _log);
    }

    private Sides Sides => _boards.Sides;

    /// <returns>How often a post had to be unread, notified or mailed.</returns>
    /// <exception cref="HistoryException">Its cause is a <see cref="NewsException"/> if the check has found something.</exception>
    public async Task<int> RunAsync()
    {
        try
        {
            await BeginAsync();
            await PlayAsync();
            return _check.Findings.Count == 0 ? _check.Expected : throw new NewsException(_check.Findings);
        }
        catch (Exception e)
        {
            throw new HistoryException(
                WithNames($"Seed {_seed}: {e.Message}\n{SeedSearch.HowToRepeat(_seed)}\n{string.Join('\n', _log)}"),
                e
            );
        }
    }

    private async Task BeginAsync()
    {
        _scene.Board = Sides.A.Board;
        foreach (var name in (string[])["Ann", "Ben", "Cem"])
        {
            var person = await AccountActions.Join(_scene, _boards.NewName(name));
            _people[person] = await Writer.OfAsync(Sides.A.Board.Node, person.Name);
        }
        _log.Clear();
        await ExchangeAsync();
    }

    private async Task PlayAsync()
    {
        var (members, staff) = (new NewsActions(_scene, _model, _boards, _check, _people), new NewsModeration(_scene, _model));
        (int Weight, Func<Moment, Task> Run)[] actions =
        [
            (1, members.StartTopic),
            (1, members.StartConversation),
            (9, members.Reply),
            (4, members.SendMessages),
            (5, members.ReadPage),
            (3, members.MarkPost),
            (2, members.MarkAllAsRead),
            (1, members.OpenNotifications),
            (5, members.SendEmails),
            (3, members.AnswerByEmail),
            (1, members.MuteOrFollow),
            (1, members.BlockOrUnblock),
            (1, members.TurnEmailsOffOrOn),
            (8, staff.Approve),
            (2, staff.DeleteOrRestore),
            (2, staff.CloseOrOpenTopic),
            (2, staff.Split),
            (3, staff.MovePost),
        ];
        // Each history prefers some actions, so that it can repeat and undo them.
        List<Func<Moment, Task>> deck = [.. actions.SelectMany(a => Enumerable.Repeat(a.Run, a.Weight * _scene.OneOf(1, 1, 3)))];
        var sender = _scene.OneOf(Sides.Both);
        await TryAsync(1, members.StartTopic, _scene.OneOf(Sides.Both));
        await TryAsync(2, members.StartConversation, _scene.OneOf(Sides.Both));
        for (var number = 3; number <= Length; )
        {
            var action = _scene.OneOf<Func<Moment, Task>>(deck);
            var isMail = action.Method.Name is nameof(members.SendEmails) or nameof(members.AnswerByEmail);
            if (await TryAsync(number, action, isMail ? sender : _scene.OneOf(Sides.Both)))
                number++;
        }
        if (_model.IsPaused)
            await ResumeAsync();
        await TryAsync(Length + 1, members.SendEmails, sender);
        await CheckAllAsync();
    }

    /// <returns>False if the action had nothing to act on. The board must refuse none.</returns>
    private async Task<bool> TryAsync(int number, Func<Moment, Task> action, Side side)
    {
        var lines = _log.Count;
        _log.Add($"{number, 4} {action.Method.Name} on {side}");
        _scene.Board = side.Board;
        try
        {
            await action(_model.Now(side));
        }
        catch (NotPossibleException) when (_log.Count == lines + 1)
        {
            _log.RemoveAt(lines);
            return false;
        }
        var resumes = _model.IsPaused && _scene.Chance(Resumes);
        // Rows can arrive after a page was shown, and before its mark is saved.
        if (resumes)
            await ResumeAsync();
        await _boards.SaveMarksAsync(side);
        if (_model.IsPaused)
            await side.Board.StepAsync();
        else
            await ExchangeAsync();
        if (resumes)
            await CheckAllAsync();
        else
            await _check.CheckAsync(_model.IsPaused ? side : _scene.OneOf(Sides.Both), _scene.User());
        if (!_model.IsPaused && number < Length && _scene.Chance(Pauses))
        {
            _log.Add("  -- replication pauses");
            _model.IsPaused = true;
        }
        return true;
    }

    private Task ResumeAsync()
    {
        _log.Add("  -- replication resumes");
        _model.IsPaused = false;
        return ExchangeAsync();
    }

    private async Task ExchangeAsync()
    {
        await Sides.ExchangeAsync();
        _model.NoteExchange();
    }

    private async Task CheckAllAsync()
    {
        foreach (var side in Sides.Both)
        foreach (var person in _people.Keys)
            await _check.CheckAsync(side, person);
    }

    private Task AgreeOnTime()
    {
        Sides.AgreeOnTime();
        return Task.CompletedTask;
    }

    /// <summary>Names posts by their words, and topics by their numbers.</summary>
    private string WithNames(string text) =>
        _model
            .Posts.Select(post => (post.Id, Name: post.Word))
            .Concat(_model.Topics.Select((topic, i) => (topic.Id, Name: $"topic{i + 1}")))
            .Concat(_people.Keys.Select(person => (person.Id, person.Name)))
            .Aggregate(text, (named, each) => named.Replace(each.Id, each.Name));
}
