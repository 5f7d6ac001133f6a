using Connect.BoardWeb.Tests.Histories.Actions;
using Connect.BoardWeb.Tests.Histories.Leaks;
using Microsoft.Extensions.DependencyInjection;

namespace Connect.BoardWeb.Tests.Histories;

internal sealed class HistoryException(string message, Exception cause) : Exception(message, cause);

/// <summary>One generated history (docs/internals/histories.md). The seed decides the actions, the deliveries and what is read.</summary>
internal sealed class History(Replica there, Replica here, int seed)
{
    private static readonly uint[] RemoteOrigins = [11, 12, 13];

    private readonly Random _random = new(seed);
    private readonly List<string> _log = [];

    public IEnumerable<UserAction> Actions { get; init; } = UserAction.All;

    /// <summary>Changes the services of the running board.</summary>
    public Action<IServiceCollection>? Bug { get; init; }

    public bool ChecksHiddenRows { get; init; } = true;

    /// <summary>The number of the action after which rows come by repair; 0 for none. Few histories end with one, because a reset hides
    /// what a board has missed before.</summary>
    public int RepairAfter { get; init; } = new[] { 0, 25, 0, 50, 100 }[seed % 5] * LengthOf(seed) / 100;

    /// <returns>The number of compared answers.</returns>
    /// <exception cref="HistoryException">Its cause is a <see cref="WrongAnswerException"/> if the check has found something.</exception>
    public async Task<int> RunAsync()
    {
        try
        {
            var scene = new Scene(_random, _log);
            var compared = await PlayAsync(scene);
            if (!ChecksHiddenRows)
                return compared;
            var readers = LeakCheck.ReadersOf(scene, others: seed <= 10 ? 1 : 2);
            _log.Add($"  -- second boards get only the rows for {string.Join(", ", readers.Select(reader => reader.Name))}");
            return compared + await new LeakCheck(here, there, scene, _random).RunAsync(readers);
        }
        catch (Exception e)
        {
            var repeat = SeedSearch.HowToRepeat(seed);
            throw new HistoryException($"Seed {seed} on {here.Server.Engine}: {e.Message}\n{repeat}\n{string.Join('\n', _log)}", e);
        }
    }

    /// <summary>The number of actions. The first seeds are short, because every test run has them.</summary>
    private static int LengthOf(int seed) => seed <= 10 ? 20 : 40;

    private async Task<int> PlayAsync(Scene scene)
    {
        await using var writers = new Writers(there, here, scene, _log);
        await writers.StartAsync(Bug);
        await using var reference = await HistoryBoard.StartAsync(here.Server, here.Schema);
        var inspector = new Inspector(scene, writers.Running, new(_random.Next()));
        var delivery = new Delivery(here, writers.Running, reference, inspector, _log);

        // Each history prefers some actions, so that it can repeat and undo them.
        List<UserAction> deck = [.. Actions.SelectMany(action => Enumerable.Repeat(action, action.Weight * scene.OneOf(1, 1, 5)))];
        var (clockJump, punctuality) = (scene.Number(2 * LengthOf(seed)), scene.OneOf(30, 60, 90));
        for (var number = 1; number <= LengthOf(seed); number++)
        {
            if (number == clockJump)
                writers.SetRemoteClockAhead(scene.OneOf(5, 110, 3600));
            deck.RemoveAll(action => action.Needs == Needs.TwoSides && !writers.ClocksAgree);
            while (!await TryAsync(number, scene.OneOf<UserAction>(deck)))
                _log.RemoveAt(_log.Count - 1);
            if (number == RepairAfter || (number < RepairAfter && scene.Chance(20)))
                delivery.SkipLatest();
            if (number == RepairAfter && scene.Chance())
                await delivery.LoseLatestAsync();
            if (number == RepairAfter)
                await delivery.RepairAsync();
            if (scene.Chance(punctuality))
                await (scene.Chance(20) ? delivery.SendAllAsync(_random) : delivery.SendSomeAsync(_random));
        }
        await delivery.SendAllAsync(_random);

        _log.Add("  -- the daemon erases texts, and a new board starts");
        await here.EraseAsync();
        await using var fresh = await HistoryBoard.StartAsync(here.Server, here.Schema);
        await Task.WhenAll(writers.Running.IndexAsync(), fresh.IndexAsync());
        await inspector.CompareAsync(inspector.AboutEverything(), fresh, "fresh", hasAllRows: true);
        return inspector.Compared;

        async Task<bool> TryAsync(int number, UserAction action)
        {
            var canBeHere = action.Needs == Needs.Nothing || (action.Needs == Needs.Order && delivery.IsComplete && writers.ClocksAgree);
            var origin = canBeHere && scene.Chance(35) ? writers.OwnOrigin : scene.OneOf<uint>(RemoteOrigins);
            _log.Add($"{number, 4} {action.Name} on {(origin == writers.OwnOrigin ? "the running board" : $"origin {origin}")}");
            List<Question>? before = null;
            scene.BeforeRequest = () =>
            {
                if (before is not null)
                    return Task.CompletedTask;
                before = inspector.AboutAction();
                return scene.Board == writers.Running ? inspector.ReadAsync(before) : Task.CompletedTask;
            };
            var (heartbeat, subjects) = (writers.RemoteTime, scene.Model.Subjects.Count);
            var rows = await writers.ActAsync(action, origin);
            if (rows is null || before is null)
                return false;
            // What was created could not be asked for before.
            List<Question> questions = [.. before, .. inspector.AboutAction().Take(scene.Model.Subjects.Count > subjects ? 3 : 0)];
            if (rows.Count > 0)
                delivery.Add(new(number, origin, heartbeat, rows, questions));
            if (scene.Board != writers.Running)
                return true;
            await writers.Running.StepAsync();
            await delivery.CompareAsync(questions);
            return true;
        }
    }
}
