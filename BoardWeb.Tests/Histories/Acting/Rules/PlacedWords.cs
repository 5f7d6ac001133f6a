using Connect.BoardWeb.Tests.Histories.Model;
using static Connect.BoardWeb.Tests.Histories.Model.StoredRows;

namespace Connect.BoardWeb.Tests.Histories.Acting.Rules;

/// <summary>The unique word of a text, a file or a name in one place.</summary>
/// <param name="Row">The post, file, tag or other thing that has it.</param>
/// <param name="Place">Who would read it if nothing were hidden or deleted.</param>
/// <param name="Shown">Who reads it, or will after its review.</param>
internal sealed record PlacedWord(string Word, Row Row, Audience Place, Audience Shown)
{
    public bool Waits { get; init; }
}

/// <summary>Finds the present words of a board. Earlier versions have no place.</summary>
internal sealed class PlacedWords(BoardState state, bool withRemovals = true)
{
    private StoredRows Rows => state.Rows;

    public IEnumerable<PlacedWord> All() =>
        [
            .. Rows.Of("topic").SelectMany(OfTopic),
            .. Rows.Of("channel").SelectMany(OfChannel),
            .. Rows.Of("file").SelectMany(file => In(file["name"], file, Audience.Nobody)),
            .. state.Groups.SelectMany(OfGroup),
            .. OfPages(),
        ];

    private static IEnumerable<PlacedWord> In(string text, Row row, Audience place, Audience? shown = null) =>
        BoardModel.Word().Matches(text).Select(word => new PlacedWord(word.Value, row, place, shown ?? place));

    private string TitleOf(Row row) => Rows.Decided(row["id"], "title") is [_, ..] title ? title : row["title"];

    private bool Waits(Row row) => Rows.Decided(row["id"], "waits").StartsWith("wait:", StringComparison.Ordinal);

    private Audience Unless(bool isGone, Row row, Audience shown) =>
        isGone || (withRemovals && Rows.IsRemoved(row)) ? shown.Within(Audience.Staff) : shown;

    private Audience AfterReview(Row row, Audience shown) => Unless(state.Has(row["id"], "waits") && !Waits(row), row, shown);

    private IEnumerable<PlacedWord> OfTopic(Row topic)
    {
        var id = topic["id"];
        var place = state.OfTopic(id);
        var shown = AfterReview(topic, state.IsHidden(id) ? place.Within(state.ModeratorsOf(state.ChannelOf(id))) : place);
        var tags = Rows.With("topic_tag", "topic_id", id).GroupBy(tag => (tag["name"], tag["after_id"]), (_, rows) => rows.Last());
        IEnumerable<PlacedWord> all =
        [
            .. In(TitleOf(topic), topic, place, shown),
            .. tags.Where(tag => tag["given"] == "1").SelectMany(tag => In(NameOf(tag), tag, place, shown)),
            .. Rows.With("post", "topic_id", id).SelectMany(post => OfPost(post, place, shown)),
        ];
        return Waits(topic) ? all.Select(word => word with { Waits = true }) : all;
    }

    private IEnumerable<PlacedWord> OfPost(Row post, Audience place, Audience ofTopic)
    {
        // It was moved away, or erased.
        var deletion = Rows.Deletion(post);
        if (deletion is not null && (deletion["body"] != "" || deletion["kind"] == "erase"))
            return [];
        var shown = Unless(deletion is not null, post, AfterReview(post, ofTopic));
        var text = state.TextOf(post);
        var poll = Rows.With("poll", "post_id", post["id"]).LastOrDefault(row => row["kind"] is "open" or "secret");
        var meeting = Rows.With("topic_event", "post_id", post["id"]).LastOrDefault();
        var files = Rows.With("file", "author_id", post["author_id"])
            .Where(file => text.Contains($"{Guid.Parse(file["id"])}", StringComparison.Ordinal))
            .SelectMany(file => In(file["name"], file, place, Unless(state.Has(file["id"], "hidden"), file, shown)));
        var all = In($"{text} {poll?["question"]} {meeting?["place"]}", post, place, shown).Concat(files);
        return Waits(post) ? all.Select(word => word with { Waits = true }) : all;
    }

    /// <summary>After all later changes that are not undone; empty if one has removed it.</summary>
    private string NameOf(Row tag) =>
        Rows.With("decision", "property", "tag-renamed")
            .Concat(Rows.With("decision", "property", "tag-removed"))
            .Where(change => IsBefore(tag["after_id"], change["id"]) && !Rows.With("decision", "subject_id", change["id"]).Any())
            .OrderBy(change => change["id"], StringComparer.Ordinal)
            .Select(change => change["value"].Split(' '))
            .Aggregate(tag["name"], (name, change) => change[0] == name ? change.ElementAtOrDefault(1) ?? "" : name);

    /// <summary>With its pictures and rides.</summary>
    private IEnumerable<PlacedWord> OfChannel(Row channel)
    {
        var id = channel["id"];
        var place = state.OfChannel(id);
        var items = Rows.With("document", "collection", $"{Rows.Decided(id, "kind")}:{id}")
            .Where(item => item == state.Document(item["collection"], item["doc_key"]))
            .SelectMany(item => In($"{item["doc_key"]} {item["body"]}", item, place, Unless(isGone: false, item, place)));
        return In($"{TitleOf(channel)} {Rows.Decided(id, "description")}", channel, place).Concat(items);
    }

    private IEnumerable<PlacedWord> OfGroup(string group) =>
        Rows.Decisions(group, "group")
            .TakeLast(1)
            .Concat(Rows.Decisions(group, "group-about").TakeLast(1))
            .SelectMany(text => In(text["value"], text, state.OfGroup(group)));

    private IEnumerable<PlacedWord> OfPages() =>
        from page in Rows.With("decision", "subject_id", BoardState.Board).GroupBy(row => row["property"], (_, rows) => rows.Last())
        where page["property"].StartsWith("board-page-", StringComparison.Ordinal) && page["value"] != ""
        let readers = page["value"].Split(' ')[1]
        from word in In(page["value"], page, readers == "Board" ? state.OfBoard : Audience.Of(readers.ToLowerInvariant()))
        select word;
}
