namespace Connect.BoardWeb.Tests.Histories.Acting.Rules;

/// <summary>Acting and then rewinding leaves nobody with more than before (docs/use/moderation.md).</summary>
internal static class Powers
{
    /// <summary>What people can do now and could not at the start, with the people and things that existed then.</summary>
    /// <param name="rewound">Only this account has acted in between. What it did with its own texts is no moderation, and stays.</param>
    public static IEnumerable<string> Gained(BoardState start, BoardState now, string rewound)
    {
        var gifts = now.Rows.With("decision", "property", "token").Where(gift => gift["author_id"] == rewound);
        HashSet<string> own = [rewound, .. gifts.Select(gift => gift["subject_id"])];
        return All(now, own).Except(All(start, [])).Select(power => $"after the rewind, {power}");

        IEnumerable<string> All(BoardState state, HashSet<string> notBy) =>
            [.. OfPeople(start, state), .. InPlaces(start, state), .. ToWords(start, state, notBy)];
    }

    /// <summary>Whoever acted in between, a rewind admits nobody without a question, and undoes no author's deletion.</summary>
    /// <param name="withdrawn">The posts and files that their authors have deleted, also if they were deleted already.</param>
    public static IEnumerable<string> Faults(Step rewind, IEnumerable<Row> withdrawn)
    {
        var (before, after) = (rewind.Before, rewind.After);
        var admitted = rewind.Request.Agrees ? [] : OfPeople(before, after).Except(OfPeople(before, before));
        return
        [
            .. admitted.Select(power => $"nobody has agreed that {power}"),
            .. withdrawn.Where(row => !IsDeleted(after, row)).Select(row => $"the rewind has restored what its author deleted: {row}"),
        ];
    }

    public static bool IsDeleted(BoardState state, Row row) => state.Rows.Deletion(row) is not null || state.Has(row["id"], "hidden");

    private static IEnumerable<string> OfPeople(BoardState start, BoardState state) =>
        from account in start.Accounts
        let actor = new Actor(state, state.Rows.Find("account", account))
        from power in Held([
            ("reads messages", !state.IsExcluded(account)),
            ("is a member", state.IsMember(account)),
            ("writes", actor.Writes),
            ("is staff", state.HasStaffRole(account)),
            ("is an administrator", state.RoleOf(account) == "administrator"),
            .. start.Groups.Select(id => ($"is in the group {id}", state.IsInGroup(account, id))),
            .. start.Groups.Select(id => ($"owns the group {id}", state.OwnsGroup(account, id))),
        ])
        select $"{state.NameOf(account)} {power}";

    private static IEnumerable<string> InPlaces(BoardState start, BoardState state)
    {
        var signUp = state.Rows.Decided(BoardState.Board, "board-sign-up");
        List<(string, bool)> powers =
        [
            ("anybody can apply", signUp != "Invitation"),
            ("anybody can become a member", signUp is "" or "Everybody"),
            (
                "no word is listed",
                state.Rows.With("decision", "property", "word").Last()["value"].StartsWith("drop:", StringComparison.Ordinal)
            ),
            ("members create channels", state.Has(BoardState.Board, "board-channels")),
            .. start.Groups.Select(group => ($"members can join {group}", state.JoiningOf(group) == "open")),
            .. start.Rows.Of("topic").Select(topic => ($"readers can reply in {topic}", !state.Has(topic["id"], "locked"))),
            .. start.Rows.Of("topic").Select(topic => ($"no timer locks {topic}", !state.Has(topic["id"], "timer-lock"))),
            .. start.Rows.Of("topic").Select(topic => ($"nobody waits in {topic}", !state.Has(topic["id"], "slow-mode"))),
            .. state.Rows.Of("invitation").Select(link => ($"the invitation {link["id"]} works", state.Has(link["id"], "invitation"))),
        ];
        foreach (var (id, slug) in start.Rows.Of("channel").Select(channel => (channel["id"], channel["slug"])))
        {
            (string Verb, Audience Who)[] rights =
            [
                ("reads", state.OfChannel(id)),
                ("starts topics in", state.StartersOf(id)),
                ("replies in", state.RepliersOf(id)),
                ("moderates", state.ModeratorsOf(id)),
            ];
            powers.Add(($"readers can write in {slug}", !state.Has(id, "archived")));
            powers.AddRange(ReadersOf(start, state).SelectMany(_ => rights, (r, to) => ($"{r.Name} {to.Verb} {slug}", to.Who.Includes(r))));
        }
        return Held(powers);
    }

    private static IEnumerable<string> ToWords(BoardState start, BoardState state, HashSet<string> own)
    {
        // Who was staff at the start has read it then, also if their account is closed now.
        var readers = ReadersOf(start, state).FindAll(reader => state == start || !reader.Keys.Contains(Reader.Staff));
        return from placed in state.Words.SelectMany(places => places)
            where start.Words.Contains(placed.Word) && !placed.Waits && !own.Contains(start.OwnerOf(placed.Row["author_id"]))
            from reader in readers
            where placed.Shown.Includes(reader)
            select $"{reader.Name} reads {placed.Word} ({placed.Row.Table})";
    }

    private static List<Reader> ReadersOf(BoardState start, BoardState state) =>
        [Reader.Guest, Reader.Member, .. start.Accounts.Select(state.ReaderOf)];

    private static IEnumerable<string> Held(List<(string Name, bool IsHeld)> powers) =>
        powers.Where(power => power.IsHeld).Select(power => power.Name);
}
