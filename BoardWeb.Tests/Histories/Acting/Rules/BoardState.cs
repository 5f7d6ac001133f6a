using Connect.BoardWeb.Tests.Histories.Model;
using static Connect.BoardWeb.Tests.Histories.Model.StoredRows;

namespace Connect.BoardWeb.Tests.Histories.Acting.Rules;

/// <summary>What the rows at one moment say about people and places, by the manual. No file of this folder may use code of the
/// board.</summary>
/// <param name="written">In the order in which they were written.</param>
internal sealed class BoardState(IReadOnlyList<Row> written)
{
    /// <summary>The subject of the board's settings.</summary>
    public const string Board = "00000000000070008000626f61726400";

    private readonly Dictionary<string, Reader> _readers = [];
    private readonly Dictionary<string, Audience> _channels = [];

    public IReadOnlyList<Row> Written => written;

    public StoredRows Rows { get; } = new(written);

    public List<string> Accounts => field ??= [.. Rows.Of("account").Select(account => account["id"])];

    public List<string> Groups => field ??= [.. Rows.With("decision", "property", "group").Select(name => name["subject_id"]).Distinct()];

    public ILookup<string, PlacedWord> Words => field ??= new PlacedWords(this).All().ToLookup(placed => placed.Word);

    /// <summary>As if all removals were undone.</summary>
    public List<PlacedWord> UnremovedWords => field ??= [.. new PlacedWords(this, withRemovals: false).All()];

    /// <summary>All who could read: kinds of people, and each account as if it were a member.</summary>
    public List<Reader> Readers =>
        field ??= [
            Reader.Guest,
            Reader.Member,
            Reader.Joiner,
            new("any moderator", [Reader.Members, Reader.Staff, .. ConversationsOf(Sight.Moderators)]),
            .. Accounts.Select(AsMember),
            .. Groups.Select(group => new Reader($"the group {group}", [Reader.Members, group])),
        ];

    public Audience OfBoard => Has(Board, "board-members-only") ? Audience.Members : Audience.Everybody;

    public bool Has(string subject, string property) => Rows.Decided(subject, property) != "";

    public string NameOf(string account) => Rows.Find("account", account)?["name"] ?? "a guest";

    public string RoleOf(string account) => Rows.Decided(account, "role") is [_, ..] role ? role : "member";

    /// <summary>As the API names it, but newcomers count as members. No ban ends during a history.</summary>
    public string StandingOf(string account)
    {
        var role = Rows.Decisions(account, "role").LastOrDefault();
        var refusal = Rows.Decisions(account, "refused").LastOrDefault();
        return account switch
        {
            _ when Rows.Find("account", account) is null => "guest",
            _ when Has(account, "erased") => "closed",
            _ when Has(account, "banned") => "banned",
            _ when refusal is not null && IsBefore(role?["id"] ?? "", refusal["id"]) => "refused",
            _ when Has(account, "account-merged") => "merged",
            _ when role?["value"] == "reader" && role["author_id"] == account => "applicant",
            _ when role?["value"] == "reader" || Has(account, "read-only") => "read-only",
            _ => "member",
        };
    }

    public bool IsMember(string account) => StandingOf(account) is "member" or "read-only";

    public bool IsExcluded(string account) => StandingOf(account) is "guest" or "closed" or "banned" or "refused";

    public bool HasStaffRole(string account) => RoleOf(account) is "moderator" or "administrator";

    /// <summary>The account to which the posts of this one belong after all merges. Closing a merged account ends its merge.</summary>
    public string OwnerOf(string account) =>
        Rows.Decided(account, "account-merged") is [_, ..] into && !Has(account, "erased") ? OwnerOf(into) : account;

    public bool IsInMerge(string account) => Accounts.Exists(other => other != account && OwnerOf(other) == OwnerOf(account));

    public Reader ReaderOf(string account) =>
        IsMember(account) ? AsMember(account) : new(NameOf(account), IsExcluded(account) ? [] : [.. ConversationsOf(account)]);

    public Reader AsMember(string account)
    {
        if (_readers.TryGetValue(account, out var known))
            return known;
        HashSet<string> keys = [Reader.Members, account, .. Groups.Where(group => IsInGroup(account, group)), .. ConversationsOf(account)];
        if (HasStaffRole(account))
            keys.UnionWith([Reader.Staff, .. ConversationsOf(Sight.Moderators)]);
        return _readers[account] = new(NameOf(account), keys);
    }

    public Row? Membership(string account, string group) =>
        Rows.With("group_member", "group_id", group).LastOrDefault(row => row["account_id"] == account);

    public bool IsInGroup(string account, string group) => !Has(group, "group-deleted") && Membership(account, group)?["present"] == "1";

    /// <summary>Leaving ends an appointment.</summary>
    public bool OwnsGroup(string account, string group) =>
        IsInGroup(account, group)
        && Namings(group, "owner-").FirstOrDefault(named => named["value"] == $"+{account}") is { } appointment
        && !Rows.With("group_member", "group_id", group)
            .Any(row => (row["account_id"], row["present"]) == (account, "0") && IsBefore(appointment["id"], row["id"]));

    /// <summary>Nobody joins a group that members cannot see.</summary>
    public string JoiningOf(string group) => OfGroup(group).Includes(Reader.Member) ? Rows.Decided(group, "group-joining") : "closed";

    public Audience OfGroup(string group) =>
        Has(group, "group-deleted") ? Audience.Staff : Audience.Of(Rows.Decided(group, "group-visibility"), group).Within(OfBoard);

    public bool IsModeratingGroup(string group) => Rows.Of("channel").Any(channel => Named(channel["id"], "mod-").Contains(group));

    public Audience OfChannel(string channel)
    {
        if (_channels.TryGetValue(channel, out var known))
            return known;
        var own = Has(channel, "deleted") ? Audience.Staff : Chosen(channel, "audience", "reader-");
        return _channels[channel] = own.Within(ParentOf(channel) is { } parent ? OfChannel(parent) : OfBoard);
    }

    public Audience StartersOf(string channel) => Chosen(channel, "openers", "opener-").Within(OfChannel(channel));

    public Audience RepliersOf(string channel) => Chosen(channel, "writers", "writer-").Within(OfChannel(channel));

    public Audience ModeratorsOf(string channel) =>
        Audience.Of("people", [.. Named(channel, "mod-"), .. Named(ParentOf(channel) ?? "", "mod-")]).Within(OfChannel(channel));

    public string ChannelOf(string topic) =>
        Rows.Decided(topic, "channel") is [_, ..] moved ? moved : Rows.Find("topic", topic)?["channel_id"] ?? "";

    public bool IsConversation(string topic) => ChannelOf(topic) == Sight.Conversations;

    /// <summary>Its audience, also while it is hidden or held.</summary>
    public Audience OfTopic(string topic) =>
        IsConversation(topic) ? new([topic]) : OfChannel(ChannelOf(topic)).Within(Audience.Of(Rows.Decided(topic, "topic-audience")));

    /// <summary>By a moderator's choice, and not only by a merge.</summary>
    public bool IsHidden(string topic) => Rows.Decisions(topic, "hidden").LastOrDefault(row => !IsDerived(row))?["value"] == "1";

    public string TextOf(Row post) => (Rows.Revisions(post).LastOrDefault(revision => revision["kind"] == "edit") ?? post)["body"];

    /// <summary>The topic that a row is, or is in; empty if there is none.</summary>
    public string TopicOf(Row? row) =>
        row?.Table switch
        {
            null => "",
            "topic" => row["id"],
            "file" => TopicOf(Rows.With("file_use", "file_id", row["id"]).LastOrDefault()),
            "decision" => TopicOf(SubjectOf(row)),
            _ => row["topic_id"] is [_, ..] topic ? topic : TopicOf(Rows.Find("post", row["post_id"])),
        };

    /// <summary>Null for the board, groups, words and tags, which have no rows.</summary>
    public Row? SubjectOf(Row decision) =>
        "topic post account channel file report invitation document"
            .Split(' ')
            .Select(table => Rows.Find(table, decision["subject_id"]))
            .FirstOrDefault(row => row is not null);

    /// <summary>The latest revision of a document; null if there is none, or if it is deleted.</summary>
    public Row? Document(string collection, string key) =>
        Rows.With("document", "collection", collection).LastOrDefault(row => row["doc_key"] == key || row["doc_key"] == "") is { } latest
        && latest["body"] != ""
            ? latest
            : null;

    private string? ParentOf(string channel) => Sight.ParentIn(Rows.Decided(channel, "audience")).FirstOrDefault();

    private Audience Chosen(string channel, string property, string prefix) =>
        Audience.Of(
            Rows.Decided(channel, property).Split(" in ")[0],
            Named(channel, prefix).SelectMany(id => JoiningOf(id) == "open" ? new[] { id, Reader.Joiners } : [id])
        );

    private IEnumerable<string> Named(string subject, string prefix) =>
        Namings(subject, prefix).Where(row => row["value"][0] == '+').Select(row => row["value"][1..]);

    private IEnumerable<Row> Namings(string subject, string prefix) =>
        Rows.With("decision", "subject_id", subject)
            .Where(row => row["property"].StartsWith(prefix, StringComparison.Ordinal))
            .GroupBy(row => row["property"], (_, rows) => rows.Last());

    /// <summary>With those of accounts whose merge into this one is proven.</summary>
    private IEnumerable<string> ConversationsOf(string account) =>
        Rows.With("participant", "account_id", account)
            .GroupBy(row => row["topic_id"])
            .Where(rows => rows.Last()["present"] == "1")
            .Select(rows => rows.Key)
            .Where(topic => account != Sight.Moderators || Rows.IsForModerators(topic))
            .Concat(
                Rows.With("decision", "property", "account-claimed")
                    .Where(claim => claim["value"] == account && Rows.Decided(claim["subject_id"], "account-merged") == account)
                    .SelectMany(claim => ConversationsOf(claim["subject_id"]))
            );
}
