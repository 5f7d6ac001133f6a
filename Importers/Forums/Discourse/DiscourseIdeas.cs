using Connect.Importers.Dumps;

namespace Connect.Importers.Forums.Discourse;

/// <summary>The data of the plugins Topic Voting and Assign, and the categories that these and Solved make ones for ideas or support.
/// </summary>
internal sealed class DiscourseIdeas
{
    private const string Assignments = "assignments",
        Solved = "discourse_solved_category_settings";

    private const string StaffGroup = "3";

    public static readonly string[] Tables =
    [
        Assignments,
        Solved,
        "topic_voting_votes",
        "topic_voting_category_settings",
        "discourse_voting_votes",
        "discourse_voting_category_settings",
    ];

    private readonly DiscourseSite _site;
    private readonly string _voteTable;
    private readonly Func<string, IEnumerable<DumpRow>> _votes;
    private readonly Dictionary<string, string> _assignees = [];
    private readonly Dictionary<string, OldPurpose> _purposes = [];

    /// <summary>The number of assignments that fewer people could see than their topic.</summary>
    private readonly int _secret;

    public DiscourseIdeas(DiscourseSite site, DiscourseCategories categories)
    {
        _site = site;
        var voting = site.Defines("topic_voting_votes") ? "topic_voting" : "discourse_voting";
        var hasVoting = !site.IsOff("topic_voting_enabled") && !site.IsOff("voting_enabled");
        _voteTable = $"{voting}_votes";
        _votes = hasVoting ? site.By(_voteTable, "topic_id", "user_id") : _ => [];

        var topics = site.Has(Assignments) ? site.By("topics", "id") : _ => [];
        foreach (var row in site.Rows(Assignments).Where(IsOfTopicAndPerson))
        {
            var topic = topics(row.Key("topic_id")).FirstOrDefault();
            if (topic is null || categories.Find(topic.Key("category_id")) is not { } channel)
                continue;
            if (!ShowsAssignees(channel.Readers))
            {
                _secret++;
                continue;
            }
            _assignees[row.Key("topic_id")] = row.Key("assigned_to_id");
            _purposes[channel.Key] = OldPurpose.Support;
        }
        foreach (var row in site.IsOff("solved_enabled") ? [] : WithAcceptedAnswers())
            _purposes[row.Key("category_id")] = OldPurpose.Support;
        foreach (var row in hasVoting ? site.Rows($"{voting}_category_settings") : [])
            _purposes[row.Key("category_id")] = OldPurpose.Ideas;
    }

    public OldChannel Of(OldChannel channel) => channel with { Purpose = _purposes.GetValueOrDefault(channel.Key) };

    public OldTopic Of(OldTopic topic) =>
        topic with
        {
            Voters = [.. _votes(topic.Key).Select(row => row.Key("user_id"))],
            Assignee = _assignees.GetValueOrDefault(topic.Key),
        };

    /// <param name="topics">All that the reader lists, with their votes and assignees.</param>
    public IEnumerable<OldRest> Rest(IEnumerable<OldTopic> topics)
    {
        var (votes, assignments) = (_site.Count(_voteTable), _site.Count(Assignments));
        foreach (var topic in votes + assignments > 0 ? topics : [])
        {
            votes -= topic.Voters.Count;
            assignments -= topic.Assignee is null ? 0 : 1;
        }
        return
        [
            new(OldKind.IdeaVote, votes, "switched off, or without a topic"),
            new(OldKind.Assignment, _secret, "not all readers could see them"),
            new(OldKind.Assignment, assignments - _secret, "ended, to groups, or of single posts or conversations"),
        ];
    }

    public IEnumerable<string> Notes()
    {
        if (_secret > 0)
            yield return $"Assignments that not all readers of their topic could see, as they would here: {_secret}. They are left out. "
                + "To import them, switch on \"assigns public\" and make a new backup.";
    }

    /// <summary>Early versions had only such assignments, and none of these columns.</summary>
    private bool IsOfTopicAndPerson(DumpRow row) =>
        !_site.IsOff("assign_enabled")
        && (row.IsNull("active") || row.Flag("active"))
        && row.Text("target_type") is null or "Topic"
        && row.Text("assigned_to_type") is null or "User";

    private bool ShowsAssignees(OldAudience readers) =>
        _site.IsOn("assigns_public") || (readers.Level == OldLevel.Named && !readers.Groups.Except(AssigningGroups).Any());

    private string[] AssigningGroups => (_site.Setting("assign_allowed_on_groups") ?? StaffGroup).Split('|');

    private IEnumerable<DumpRow> WithAcceptedAnswers() =>
        _site.Defines(Solved)
            ? _site.Rows(Solved).Where(row => row.Flag("enable_accepted_answers"))
            : _site
                .Rows("category_custom_fields")
                .Where(row => row.Key("name") == "enable_accepted_answers" && DiscourseSite.IsTrue(row.Text("value")));
}
