using System.Collections.Immutable;
using Connect.BoardWeb.Tests.Histories.Model;

namespace Connect.BoardWeb.Tests.Histories.Acting.Rules;

/// <summary>No earlier words, files or names gain a reader without consent, and consent is no permission (docs/use/private-places.md). It
/// remembers all audiences that each word has had.</summary>
internal sealed record NewReaders
{
    private static readonly Reader[] Outsiders = [Reader.Guest, Reader.Member];

    private ImmutableDictionary<string, Past> _past = ImmutableDictionary<string, Past>.Empty;

    public bool Knows(string word) => _past.ContainsKey(word);

    /// <summary>Call it once for each step.</summary>
    public List<string> Faults(Step step)
    {
        List<string> faults = [.. OfMail(step)];
        foreach (var placed in step.Rows.Count == 0 ? [] : step.After.Words.SelectMany(places => places))
        {
            if (!_past.TryGetValue(placed.Word, out var past) || IsTyped(step, placed))
                past = new(past?.Shown ?? [], With(past?.Places ?? [], placed.Place));
            else if (FaultOf(step, placed, past) is { } fault)
                faults.Add($"{fault}: {placed.Word} in {placed.Row}");
            var agreed = IsRestoredWithConsent(step, placed) ? WithoutRemovals(step.After, placed) : placed.Shown;
            past = past with { Shown = With(past.Shown, AppointedFor(step, placed, past)) };
            // The question for a restored post or file is about all readers of its topic, also if that is hidden.
            var isAsked = IsRestoredWithConsent(step, placed) && step.Rows.Exists(row => RestoredBy(row) == placed.Row["id"]);
            var place = isAsked ? placed.Place : agreed;
            _past = _past.SetItem(placed.Word, new(With(past.Shown, placed.Shown, agreed), With(past.Places, placed.Shown, place)));
        }
        return faults;
    }

    /// <summary>The actor has agreed, or has chosen the readers.</summary>
    private static bool HasConsent(Request request) => request.Agrees || request.Is("chooses");

    /// <summary>The question about new moderators of a channel names its deleted posts. Those for fewer readers stay closed.</summary>
    private static Audience[] AppointedFor(Step step, PlacedWord placed, Past past)
    {
        if (!step.Request.Agrees || placed.Row.Table != "post" || !Array.Exists(past.Places, place => place.Key == placed.Place.Key))
            return [];
        var channel = step.After.ChannelOf(placed.Row["topic_id"]);
        var appoints = step.Rows.Exists(d =>
            d["subject_id"] == channel && d["property"].StartsWith("mod-", StringComparison.Ordinal) && d["value"] is ['+', ..]
        );
        return appoints && step.After.Rows.Deletion(placed.Row) is not null && !step.After.Has(placed.Row["id"], "waits")
            ? [placed.Place.Within(step.After.ModeratorsOf(channel))]
            : [];
    }

    /// <summary>That consent holds also if a removal still keeps the post, file or topic from its readers.</summary>
    private static bool IsRestoredWithConsent(Step step, PlacedWord placed) =>
        step.Actor.IsStaff
        && HasConsent(step.Request)
        && step.Rows.Exists(row => RestoredBy(row) is { } id && (id == placed.Row["id"] || IsRemovedWith(step.After, id, placed.Row)));

    /// <summary>The row is in this topic, and only the removal of the topic's author hides it.</summary>
    private static bool IsRemovedWith(BoardState state, string id, Row row) =>
        state.TopicOf(row) == id
        && state.Rows.Find("topic", id) is { } topic
        && state.Rows.IsRemoved(topic)
        && (!state.Rows.IsRemoved(row) || row["author_id"] == topic["author_id"]);

    private static string? RestoredBy(Row row) =>
        row["kind"] == "restore" ? row["post_id"]
        : (row["property"], row["value"]) is ("hidden", "") && !StoredRows.IsDerived(row) ? row["subject_id"]
        : null;

    private static Audience WithoutRemovals(BoardState state, PlacedWord placed) =>
        state.UnremovedWords.First(same => (same.Word, same.Row, same.Place.Key) == (placed.Word, placed.Row, placed.Place.Key)).Shown;

    /// <summary>The actor has put it there, as a word or as the address of their own file.</summary>
    private static bool IsTyped(Step step, PlacedWord placed) =>
        placed.Row.Table == "file"
            ? step.Actor.Owns(placed.Row) && step.Request.Body.Contains($"/f/{Guid.Parse(placed.Row["id"])}", StringComparison.Ordinal)
            : step.Request.Body.Contains(placed.Word, StringComparison.Ordinal);

    private static string? FaultOf(Step step, PlacedWord placed, Past past)
    {
        var everybody = step.After.Readers;
        Audience[] places = [.. step.Before.Words[placed.Word].Select(earlier => earlier.Place)];
        if (!step.Actor.IsStaff && Gained(everybody, placed.Place, places) is { } added)
            return $"only moderators of the board may move words to {added.Name}";
        if (Gained(everybody, placed.Shown, past.Shown) is not { } reader)
            return null;
        if (step.Before.Words[placed.Word].Any(earlier => step.Before.Rows.Decided(earlier.Row["id"], "waits") == "staff"))
            return $"a note for staff is published for {reader.Name}";
        if (!step.Actor.IsStaff && !step.Actor.Owns(placed.Row) && Gained(Outsiders, placed.Shown, past.Places) is { } outsider)
            return $"only moderators of the board may bring words back for {outsider.Name}";
        return HasConsent(step.Request) ? null : $"nobody has agreed that {reader.Name} reads";
    }

    /// <summary>A reply by email is written for those who read the topic when it was mailed. New members and staff do not count.</summary>
    private static IEnumerable<string> OfMail(Step step)
    {
        if (step.Request.Answered is not var (_, _, then, topic, _) || step.Rows.Find(row => row.Table == "post") is not { } reply)
            return [];
        var (now, expected) = (step.After, ReadersOf(then, topic));
        if (now.Rows.Decided(reply["id"], "waits") == "staff")
            return [];
        var people = expected.Includes(Reader.Joiner) ? [] : then.Accounts.FindAll(account => !now.HasStaffRole(account));
        return Outsiders
            .Append(Reader.Joiner)
            .Select(kind => (Then: kind, Now: kind))
            .Concat(people.Select(account => (Then: then.AsMember(account), Now: now.ReaderOf(account))))
            .Where(reader => ReadersOf(now, reply["topic_id"]).Includes(reader.Now) && !expected.Includes(reader.Then))
            .Select(reader => $"a reply by email was not written for {reader.Now.Name}: {reply}");

        static Audience ReadersOf(BoardState state, string topic) =>
            state.OfTopic(topic).Within(state.IsHidden(topic) ? state.ModeratorsOf(state.ChannelOf(topic)) : Audience.Everybody);
    }

    private static Reader? Gained(IEnumerable<Reader> among, Audience now, Audience[] earlier) =>
        Array.Exists(earlier, audience => audience.Key == now.Key)
            ? null
            : among.FirstOrDefault(reader => now.Includes(reader) && !Array.Exists(earlier, audience => audience.Includes(reader)));

    private static Audience[] With(Audience[] known, params Audience[] further) => [.. known.UnionBy(further, audience => audience.Key)];

    /// <param name="Places">Also those for which it was written while they were hidden.</param>
    private sealed record Past(Audience[] Shown, Audience[] Places);
}
