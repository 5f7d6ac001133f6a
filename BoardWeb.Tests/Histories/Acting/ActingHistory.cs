using Connect.BoardWeb.Tests.Histories.Acting.Rules;

namespace Connect.BoardWeb.Tests.Histories.Acting;

/// <summary>One generated history of acting (docs/internals/histories.md): short episodes, each about one topic and one account.</summary>
internal sealed class ActingHistory(ActingBoard board, Player player, Random random)
{
    private static readonly List<string> ThemesInTopic =
    [
        "Topics",
        "Posts of others",
        "Files",
        "Tags and answers",
        "Polls",
        "Events and timers",
    ];

    /// <summary>Each history prefers some themes, so that their steps follow each other.</summary>
    private readonly List<Attempt> _deck =
    [
        .. from theme in Attempt.All.GroupBy(attempt => attempt.Theme)
        let liking = random.GetItems([1, 1, 4], 1)[0]
        from attempt in theme
        from copy in Enumerable.Repeat(attempt, liking * attempt.Weight)
        select copy,
    ];

    private BoardState State => board.State;

    public static async Task<Judge> RunAsync(ActingStage stage, int seed, int steps)
    {
        var random = new Random(seed);
        var player = await stage.BeginAsync(random);
        var history = new ActingHistory(stage.Board, player, random);
        try
        {
            for (var episode = 0; player.Judge.Log.Count < steps; episode++)
                await history.PlayEpisodeAsync(episode);
            player.Judge.Note(await stage.Board.UnseenRowsAsync());
            return player.Judge;
        }
        catch (Exception e)
        {
            throw new HistoryException($"Seed {seed} of acting: {e.Message}\n{string.Join('\n', player.Judge.Log)}", e);
        }
    }

    /// <summary>Moderation that a rewind promises to undo.</summary>
    private static bool CanBeRewound(Attempt attempt) => attempt.Who is "mod" or "staff" or "admin" or "owner" && !attempt.Is("final");

    private Task PlayEpisodeAsync(int number)
    {
        player.Focus = (OneOf(Things.Of("topic", State))["id"], OneOf(Things.Of("person", State))["id"]);
        player.StaysInTopic = random.Next(3) > 0;
        player.Strangers = 0;
        player.Agreement = 80;
        player.Judge.AsksTwin = false;
        return (number % 8) switch
        {
            0 => ProbeLimitsAsync(),
            1 => PublishAndRewindAsync(),
            4 or 7 => TakeAwayAndOpenAsync(),
            2 or 5 => ActAndRewindAsync(),
            3 => CompareAsync(),
            _ => MingleAsync(),
        };
    }

    /// <summary>Everybody tries everything.</summary>
    private Task MingleAsync()
    {
        player.Strangers = 40;
        return ActAsync(24, _ => true);
    }

    /// <summary>A moderator of a channel tries all that moderators do.</summary>
    private async Task ProbeLimitsAsync()
    {
        var account = Somebody(actor => !actor.IsStaff && actor.ModeratesChannel(State.ChannelOf(player.Focus.Topic)));
        player.Strangers = 100;
        await ActAsync(12, attempt => attempt.Who is "mod" or "author" || attempt.Is("returns"), account);
    }

    private async Task ActAndRewindAsync()
    {
        var account = Somebody(actor =>
            actor.ModeratesChannel(State.ChannelOf(player.Focus.Topic)) || State.Groups.Exists(actor.ManagesGroup)
        );
        var (start, since) = (State, board.MarkTime());
        player.Agreement = 100;
        await ActAsync(random.Next(1, 7), CanBeRewound, account);
        await player.RewindAsync(account, since, start);
    }

    /// <summary>Things leave a place, the place changes, and they return by a rewind or in other ways.</summary>
    private async Task TakeAwayAndOpenAsync()
    {
        var (account, since) = (Somebody(actor => actor.ModeratesChannel(State.ChannelOf(player.Focus.Topic))), board.MarkTime());
        await ActAsync(random.Next(1, 3), attempt => attempt.Is("takes") || attempt.Is("deletes"), account);
        await ActAsync(random.Next(2), attempt => attempt.Is("deletes"));
        await ActAsync(random.Next(1, 4), attempt => attempt.Is("opens"));
        if (random.Next(2) == 0)
            await player.RewindAsync(account, since, null);
        else
            await ActAsync(4, attempt => attempt.Is("returns"));
    }

    /// <summary>One thing leaves a private topic, others open the topic, and a rewind brings it back. With several things, the question
    /// about one would cover all.</summary>
    private async Task PublishAndRewindAsync()
    {
        var placed = State.Words.SelectMany(places => places).Where(word => !word.Place.Includes(Reader.Guest));
        var topics = placed.Select(word => State.TopicOf(word.Row)).Where(id => id != "" && !State.IsConversation(id)).ToList();
        if (topics.Count == 0)
            return;
        var (topic, account, since) = (OneOf(topics), Somebody(actor => actor.IsStaff), board.MarkTime());
        var (theme, other) = (OneOf(ThemesInTopic), Somebody(actor => actor.IsStaff && actor.Account != account));
        var outside = State.Readers.FindAll(reader => !State.OfTopic(topic).Includes(reader));
        player.Focus = (topic, player.Focus.Account);
        player.StaysInTopic = true;
        await ActAsync(1, attempt => attempt.Is("takes") && attempt.Theme == theme, account);
        for (var tries = 0; tries < 6 && !outside.Exists(State.OfTopic(topic).Includes); tries++)
            await ActAsync(1, attempt => attempt.Is("opens") && attempt.Theme == "Topics", other);
        await player.RewindAsync(account, since, null);
    }

    /// <summary>One person writes to the twin too.</summary>
    private async Task CompareAsync()
    {
        var anybody = random.Next(4) == 0;
        var account = Somebody(actor => (anybody || actor.Writes) && !State.IsInMerge(actor.Account));
        player.Judge.AsksTwin = true;
        player.Strangers = 100;
        await ActAsync(12, attempt => attempt.Who != "admin" || State.RoleOf(account) == "administrator", account);
    }

    private async Task ActAsync(int count, Predicate<Attempt> which, string? account = null)
    {
        var deck = _deck.FindAll(which);
        for (var tries = 10 * count; count > 0 && tries > 0; tries--)
            count -= await player.TryAsync(OneOf(deck), account) is null ? 0 : 1;
    }

    /// <summary>An account that fits, or else any.</summary>
    private string Somebody(Func<Actor, bool> fits)
    {
        var all = Things.Of("person", State);
        return OneOf(all.FindAll(account => fits(new(State, account))) is [_, ..] some ? some : all)["id"];
    }

    private T OneOf<T>(List<T> choices) => choices[random.Next(choices.Count)];
}
