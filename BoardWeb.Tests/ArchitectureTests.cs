using System.Text.RegularExpressions;
using Connect.BoardWeb.Forum.Access;
using Connect.Cli.Local;
using Connect.RingDaemon.Tests.Architecture;
using Xunit;

namespace Connect.BoardWeb.Tests;

/// <summary>Top-level folders are layers: each uses only folders below it. Rules that are written once are not pasted elsewhere.</summary>
[Trait("Run", "slow")]
public sealed partial class ArchitectureTests
{
    private const string Gated = "(post|post_revision|topic|decision)",
        Declared = @"CoreTables\.(Post|PostRevision|Topic|Decision)\b";

    /// <summary>The files outside of <c>Data</c> and <c>Forum</c> that query those tables themselves.</summary>
    private static readonly (string Reason, string[] Files)[] MayQuery =
    [
        (
            "An export copies the stored rows.",
            ["Integrations/Archive/ExportQuery", "Integrations/Archive/ExportedDuplicates", "Integrations/Archive/RowsAtStart"]
        ),
        (
            "An import by an administrator compares its rows with the stored ones, by origin.",
            [
                "Features/OldAddresses/Dumps/EarlierRows",
                "Features/OldAddresses/Dumps/FactKinds",
                "Features/OldAddresses/Dumps/PresentRows",
                "Integrations/Archive/UnusedDefaults",
            ]
        ),
        ("The search's indexer reads all posts.", ["Reading/Search/SearchRepair", "Reading/Search/SearchUpdate"]),
        ("The server pages notifications, through TopicSql and PostSql.", ["Reading/Notifications/NotificationQueries"]),
        ("It joins the warnings of the reader with their withdrawals.", ["Reading/Notifications/AccountNotices"]),
        ("It finds the texts that name a file, for VisibleFiles.", ["Publishing/Files/FileMentions", "Publishing/Files/FilePlaceReader"]),
        ("It finds the topics of accepted posts. PostSql decides which one is shown.", ["Features/Answers/AnswerTable"]),
        ("It finds recent texts with an address. PreviewReader decides which are public.", ["Features/Previews/MissedPreviews"]),
        ("It joins decisions about accounts with the accounts.", ["Accounts/MergedAccounts"]),
        ("It copies stored rows.", ["Publishing/Repeats/CarriedRows", "Publishing/Repeats/LateOriginals"]),
    ];

    /// <summary>The files outside of <c>Data/Rows</c> that look for the highest id.</summary>
    private static readonly (string Reason, string[] Files)[] MayOrder =
    [
        (
            "It is a cursor, or shows that rows have arrived.",
            [
                "Data/Changes/ChangeQueries",
                "Data/Writes/LocalServer",
                "Features/Documents/Indexes/IndexSource",
                "Features/Drafts/DraftTable",
                "Forum/Topics/RemovedAccounts",
                "Integrations/Archive/RowsAtStart",
            ]
        ),
        ("It finds the id that a new row must follow.", ["Data/Writes/WriteOrder"]),
        (
            "Posts and files replace nothing.",
            [
                "Data/Heartbeats/PostProbe",
                "Forum/Posts/OriginalPost",
                "Forum/Topics/TopicDirectory",
                "Forum/Topics/TopicReader",
                "Publishing/Files/FileReader",
                "Reading/Search/TopicRanking",
            ]
        ),
        (
            "It needs the time of the last attempt.",
            [
                "Accounts/WrongPasswords",
                "Integrations/Inbox/InboxHealth",
                "Integrations/Mail/DigestSender",
                "Integrations/Mail/MailLogReader",
                "Integrations/Mail/RelayHealth",
                "Integrations/Webhooks/PendingDeliveries",
            ]
        ),
    ];

    /// <summary>The files outside of <c>Forum/Access</c> that test the role or standing of a user.</summary>
    private static readonly (string Reason, string[] Files)[] MayTestRoles =
    [
        (
            "It is in a layer below the rights.",
            [
                "Accounts/AccountLanguageMiddleware",
                "Accounts/AccountReader",
                "Accounts/Identity",
                "Accounts/OperatorAccess",
                "Accounts/RateLimits",
                "Accounts/Standing",
                "Accounts/TokenScopes",
                "Data/Acts/ActRecording",
            ]
        ),
        ("It tells an admission from other changes of a role.", ["Moderation/AccountModeration", "Publishing/Gate/SubjectRights"]),
        (
            "It shows or lists people by their standing.",
            [
                "Features/Groups/MemberReader",
                "Moderation/People/MemberEntry",
                "Pages/Accounts/Person",
                "Pages/Administration/MemberWords",
                "Pages/Administration/_PersonPanel",
            ]
        ),
        ("It reads as a reader with another role.", ["Features/Tags/TagWriter", "Publishing/RepeatedForms"]),
        ("It finds the lowest role that a stored grant needed.", ["Moderation/Holds/HoldRule"]),
        (
            "It is a part of the rule for reading, or shares results between equal readers.",
            ["Forum/Posts/PostPages", "Integrations/Archive/ExportGate", "Pages/MemberParts"]
        ),
    ];

    private static readonly FolderGraph Folders = new(typeof(Board).Assembly, "Connect.BoardWeb");

    [Fact]
    public void No_top_level_folders_depend_on_each_other_in_a_cycle()
    {
        var cycles = Folders.Cycles();
        Assert.True(cycles.Count == 0, string.Join('\n', cycles));
    }

    [Fact]
    public void The_core_uses_no_feature() =>
        Assert.Empty(Folders.UsesOf([.. Folders.Folders.Except(["Features"])], ["Connect.BoardWeb.Features."]));

    [Fact]
    public void A_feature_uses_no_other_one_except_the_data_service()
    {
        var names = typeof(Board)
            .Assembly.GetTypes()
            .Where(t => t.BaseType?.Name == "Feature")
            .Select(t => t.Namespace!.Split('.')[^1])
            .ToList();
        Assert.Contains("Bookmarks", names);
        Assert.All(names, name =>
            Assert.Empty(
                Folders.UsesOf(
                    [$"Features.{name}"],
                    [.. names.Except([name, "Documents"]).Select(other => $"Connect.BoardWeb.Features.{other}.")]
                )
            )
        );
    }

    [Fact]
    public void There_are_at_most_fourteen_top_level_folders() => Assert.InRange(Folders.Folders.Count, 1, FolderGraph.MaxFolders);

    [Fact]
    public void Only_the_listed_files_query_posts_topics_and_decisions() =>
        AssertOnly(MayQuery, Queries, ["Data/", "Forum/"], "Use PostReader, TopicReader, TopicTable, DecisionReader or PostSql.");

    [Fact]
    public void At_most_thirty_files_test_the_role_or_standing_of_a_user()
    {
        AssertOnly(MayTestRoles, RoleTest().IsMatch, ["Forum/Access/"], "Ask for the right to the effect: user.May(Right.X).");
        var ofGate = Directory.EnumerateFiles(Path.Combine(Programs.Repository, "BoardWeb/Forum/Access")).Select(File.ReadAllText);
        Assert.InRange(ofGate.Count(RoleTest().IsMatch) + MayTestRoles.Sum(exception => exception.Files.Length), 1, 30);
    }

    [Fact]
    public void Only_ReviewPolicy_applies_the_word_list() =>
        AssertOnly(
            [("It shows and changes the list.", ["Api/WordEndpoints", "Pages/Moderation/Words.cshtml"])],
            code => Regex.IsMatch(code, @"\bWordList \w+\s*[,)]"),
            ["Moderation/ReviewPolicy"],
            "Ask ReviewPolicy, which also has the rules against spam."
        );

    /// <summary>A new case asks one of the questions that exist.</summary>
    [Fact]
    public void MoreReaders_has_at_most_eleven_public_methods() =>
        Assert.InRange(typeof(MoreReaders).GetMethods().Count(method => method.DeclaringType == typeof(MoreReaders)), 1, 11);

    [Fact]
    public void Only_RowOrder_says_which_row_is_the_latest() =>
        AssertOnly(MayOrder, LatestRow().IsMatch, ["Data/Rows/"], "If its rows replace each other, use RowOrder or LatestRows.");

    [Theory]
    [InlineData(true, "SELECT body FROM\n  post WHERE id = @id")]
    [InlineData(true, "FROM report r LEFT JOIN decision d ON d.subject_id = r.id")]
    [InlineData(true, "FROM report r, post p")]
    [InlineData(true, "const string Rows = \"post_revision e WHERE e.node = @origin\";")]
    [InlineData(true, "const string Rows = \"post p\";")]
    [InlineData(true, "SELECT title FROM {CoreTables.Topic} t")]
    [InlineData(true, "Read(CoreTables.Post); string Read(Table table) => $\"SELECT * FROM {table}\";")]
    [InlineData(true, "rows.ReadAsync<Row>(new(CoreTables.Post, \"id\"), new { id }, cancel)")]
    [InlineData(true, "rows.ReadAsync<Row>(RowOrder.Decisions, new { subject }, cancel)")]
    [InlineData(false, "versions.Of(CoreTables.Post); SELECT p.id FROM {PostSql.Public.From}")]
    [InlineData(false, "change.Table == CoreTables.Post; SELECT id FROM {table} JOIN topic_tag")]
    public void A_query_is_found_however_it_names_its_table(bool isFound, string code) => Assert.Equal(isFound, Queries(code));

    [Theory]
    [InlineData(true, "WHERE account_id = @me ORDER BY c.id DESC\n LIMIT 1")]
    [InlineData(true, "SELECT MAX(id) FROM choice")]
    [InlineData(true, "AND later.id > c.id")]
    [InlineData(true, "NOT EXISTS (SELECT 1 FROM choice n FORCE INDEX (by_key) WHERE n.key = c.key AND n.id > c.id)")]
    [InlineData(true, "rows.MaxBy(row => row.Id)")]
    [InlineData(true, "rows.OrderByDescending(row => row.Id)\n .DistinctBy(row => row.Key)")]
    [InlineData(true, "if (row.Id <= before.Id)")]
    [InlineData(false, "WHERE id < @before ORDER BY id DESC LIMIT {limit}")]
    [InlineData(false, "ORDER BY p.topic_id DESC, p.id DESC LIMIT 1")]
    public void A_pasted_choice_of_the_latest_row_is_found(bool isFound, string code) => Assert.Equal(isFound, LatestRow().IsMatch(code));

    [Theory]
    [InlineData(true, "account.Role == Roles.Administrator")]
    [InlineData(true, "role is not (Roles.Reader or Roles.Member)")]
    [InlineData(true, "account is { Role: Roles.Moderator }")]
    [InlineData(true, "role switch { Roles.Moderator => true }")]
    [InlineData(true, "Standings.Of(account, now) != Standing.Member")]
    [InlineData(false, "new Change(id, DecisionProperty.Role, Roles.Reader)")]
    public void A_comparison_with_a_role_or_standing_is_found(bool isFound, string code) => Assert.Equal(isFound, RoleTest().IsMatch(code));

    private static bool Queries(string code) =>
        NamedTable().IsMatch(code) || (VariableTable().IsMatch(code) && PassedDeclaration().IsMatch(code));

    /// <summary>An exception that is not needed fails too.</summary>
    private static void AssertOnly((string Reason, string[] Files)[] exceptions, Func<string, bool> breaks, string[] owners, string advice)
    {
        var root = Path.Combine(Programs.Repository, "BoardWeb");
        var found = (
            from path in Directory.EnumerateFiles(root, "*", SearchOption.AllDirectories)
            where Path.GetExtension(path) is ".cs" or ".cshtml" or ".razor"
            let file = Path.ChangeExtension(Path.GetRelativePath(root, path), null)
            where !owners.Any(owner => file.StartsWith(owner, StringComparison.Ordinal))
            where breaks(Comment().Replace(File.ReadAllText(path), ""))
            select file
        ).ToList();
        var listed = exceptions.SelectMany(exception => exception.Files).ToList();
        List<string> faults =
        [
            .. found.Except(listed).Select(file => $"{file}: {advice} Or list it with a reason."),
            .. listed.Except(found).Select(file => $"{file} needs no exception. Remove it from the list."),
        ];
        Assert.True(faults.Count == 0, string.Join('\n', faults));
    }

    [GeneratedRegex(@"^\s*//.*", RegexOptions.Multiline)]
    private static partial Regex Comment();

    [GeneratedRegex(
        """
            MayModerate | MayAdminister | ReadOnlyReason | IsModerator | Moderates | IsModeratedBy | IsInRole | \bHolders\. | \(Roles\ =
            | ([=!]= | \b(is|not|or|case))\s+\(?(Roles|Standing)\. | \bRole:\ Roles\. | \bRoles\.\w+\s+(when|=>|[=!]=)
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex RoleTest();

    [GeneratedRegex(
        $$"""
            \b(FROM|JOIN)\s+[(`]?{{Gated}}\b | \bFROM\s+\w+\s+\w+,\s*{{Gated}}\b
            | ("|^\s*){{Gated}}\s+(AS\s+)?(\w+\s+(WHERE|FORCE|LEFT|JOIN|STRAIGHT_JOIN)\b | \w(\s+\{|"))
            | \{{{Declared}} | RowOrder\.Decisions | (RowOrder|new)\(\s*{{Declared}}
            """,
        RegexOptions.Multiline | RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex NamedTable();

    /// <summary>Except for <c>PostSql.From</c>.</summary>
    [GeneratedRegex(@"\b(FROM|JOIN)\s+\{(?![^}]*\.From\})")]
    private static partial Regex VariableTable();

    [GeneratedRegex($"(?<![=!]= ){Declared}")]
    private static partial Regex PassedDeclaration();

    [GeneratedRegex(
        """
            (?<!topic_id\ DESC,\ p\.)\bid\)?\ DESC\s+LIMIT\ 1\b | \bMAX\((\w+\.)?id\)(?!\ DESC) | \b(later|newer)\.id\)?\ >
            | EXISTS\ \(\s*SELECT([^()"]|\([^()]*\))*\b\w+\.id\ >\ [\w{}]+\.id
            | \.MaxBy\(.*\b(Id|Revision)\b | \.OrderByDescending\(.*\)\s*\.(DistinctBy|First)
            | \.Id\ [<>]=?\ [\w.!?]+\.Id\b | \.Id\.CompareTo\(\w+\.Id\)\ [<>]
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex LatestRow();
}
