using Connect.Importers.Forums;
using Connect.Importers.Moving.Newer;
using Connect.Node.Tables;

namespace Connect.Importers.Moving;

/// <summary>A forum as objects for the board's import. Call <see cref="Prepare"/>, and then read <see cref="Protections"/> and
/// <see cref="Content"/> once each. In this order, an import that ends after any object shows nothing to more people.</summary>
internal sealed class ForumSource
{
    private readonly IOldForum _forum;
    private readonly MoveOptions _options;
    private readonly MoveTally _tally;
    private readonly List<OldChannel> _oldChannels;
    private readonly MovedTopics _topics;
    private readonly MovedFiles _files;
    private (MovedPeople People, MovedGroups Groups, MovedChannels Channels, MovedStaff Staff)? _prepared;
    private List<MovedObject> _entry = [];

    /// <param name="known">As in <see cref="ForumIds"/>.</param>
    /// <param name="stored">Null for a first import.</param>
    public ForumSource(IOldForum forum, MoveOptions options, MoveTally tally, Func<string, string, Guid?> known, StoredFiles? stored = null)
    {
        (_forum, _options, _tally, Ids) = (forum, options, tally, new(forum, known));
        _oldChannels = [.. forum.Channels().DistinctBy(c => c.Key)];
        _topics = new(_oldChannels.Select(c => c.Key).ToHashSet(), Ids, topic => new(topic, Rights), tally);
        _files = new(new(options, stored), _oldChannels, tally);
    }

    public ForumIds Ids { get; }

    /// <summary>Null for a first import.</summary>
    public StoredRights? Rights { get; init; }

    /// <inheritdoc cref="ChannelRights.Reopened"/>
    public IReadOnlySet<(Guid Channel, string Property)> Reopened => Prepared.Channels.Reopened;

    public ClosedForum Closed
    {
        get => field ?? throw new InvalidOperationException("The forum is not prepared.");
        private set;
    }

    public bool HasConversations => _topics.HasConversations;

    /// <inheritdoc cref="MovedTopics.Posts"/>
    public (long Found, long Done) Posts => _topics.Posts;

    private (MovedPeople People, MovedGroups Groups, MovedChannels Channels, MovedStaff Staff) Prepared =>
        _prepared ?? throw new InvalidOperationException("The forum is not prepared.");

    /// <summary>Reads the whole forum once, without converting its texts.</summary>
    public void Prepare(PresentBoard board, CancellationToken cancel)
    {
        foreach (var note in _forum.Notes())
            _tally.Note(note);
        foreach (var rest in _forum.Rest())
            _tally.LeaveOut(rest.Kind, rest.Why, rest.Count);
        _tally.Tables.AddRange(_forum.Tables().OrderBy(table => table.Name, StringComparer.Ordinal));
        _tally.Losses.AddRange(_forum.Losses().Where(loss => loss.Rows > 0));
        var open = _oldChannels.Where(c => c.Readers.Level == OldLevel.Everybody).Select(c => c.Key).ToHashSet();
        var people = new MovedPeople(_forum, Ids, _tally, _options.Now);
        people.FindSuffixes(board);
        var staff = new List<OldPerson>();
        var (cutProfiles, cutTitles) = (0, 0);
        foreach (var person in _forum.People())
        {
            if (person.Avatar is { } avatar)
                _files.LookFor(new(Ids.Account(person.Key)!.Value, avatar, IsAvatar: true));
            if (person.Role is OldRole.Moderator or OldRole.Administrator)
                staff.Add(person);
            if (person.About?.Length > BoardLimits.MaxValue)
                cutProfiles++;
        }
        foreach (var topic in _forum.Topics())
        {
            cancel.ThrowIfCancellationRequested();
            _topics.Find(topic, _files, _options.Now);
            if (topic is { State: OldState.Visible, Channel: { } channel } && open.Contains(channel) && Ids.Topic(topic.Key) is { } id)
                _tally.Markup.PublicTopics.Add(id);
            if (Ids.Topic(topic.Key) is not null && topic.Title.Length > BoardLimits.MaxTitle)
                cutTitles++;
        }
        var groups = new MovedGroups(_forum, Ids, board, _tally);
        var channels = new MovedChannels(_oldChannels, _topics.InChannels, Ids, people, groups, board, _options, _tally, Rights);
        _prepared = (people, groups, channels, new(Ids, people, channels, board, _options));
        _entry = MovedEntry.Of(_forum, _oldChannels, board, Rights, _tally);
        Closed = new(channels.Rights().Concat(groups.Objects()), board, Rights, _options.Opening);
        if (_options.Opening != Opening.Now)
            _tally.ClosedChannels.UnionWith(_oldChannels.Select(c => c.Key).Where(key => Closed.Subjects.Contains(Ids.Channel(key))));
        if (cutProfiles > 0)
            _tally.Note($"Profiles that are cut to {BoardLimits.MaxValue} characters: {cutProfiles:N0}.");
        if (cutTitles > 0)
            _tally.Note($"Titles that are cut to {BoardLimits.MaxTitle} characters: {cutTitles:N0}.");
        Warn();
        _tally.Warnings.AddRange(Prepared.Staff.Warnings(staff, channels.HasPrivate || _topics.HasStaffPosts));
    }

    /// <summary>All that decides who can read and write: the sign-up, accounts with their roles and bans, groups, and audiences.</summary>
    public IEnumerable<MovedObject> Protections()
    {
        var (people, groups, channels, staff) = Prepared;
        // No person can choose these names.
        List<MovedObject> own = [new("account", Ids.Forum, "#forum", new() { ["name"] = $"Import ({_forum.Program})" })];
        if (_topics.HasUnknownAuthors)
            own.Add(new("account", Ids.Unknown, "#unknown", new() { ["name"] = $"Former member ({_forum.Program})" }));
        var accounts = own.Concat(_entry).Concat(people.Accounts(staff.WhyNot, channels.Strays));
        return accounts.Concat(groups.Objects().Concat(channels.Rights()).SelectMany(Closed.Of)).Concat(_topics.Audiences());
    }

    /// <summary>All else. It may be written only if the board has taken all <see cref="Protections"/>.</summary>
    public IEnumerable<MovedObject> Content()
    {
        var (people, _, channels, _) = Prepared;
        var links = new ForumLinks(_forum.Program, _options.OldUrl ?? _forum.Address, Ids, people, channels, _topics.Paths);
        var posts = new MovedPosts(Ids, links, _files, _tally);
        var places = channels.Objects().SelectMany(Closed.Of);
        var topics = _forum.Topics().SelectMany(topic => _topics.Objects(topic, posts));
        var subscriptions = new MovedSubscriptions(Ids, channels, _topics, _tally).Objects(_forum.Subscriptions());
        var replies = new MovedTemplates(Ids, _tally).Of(_forum.SavedReplies(), links);
        return people.Details(_files).Concat(places).Concat(topics).Concat(subscriptions).Concat(replies);
    }

    private void Warn()
    {
        if (_files is { Wanted: > 0, IsAnyFound: false })
            _tally.Warnings.Add(
                $"NO FILES: none of the forum's attachments and avatars ({_files.Wanted:N0}) was found. Posts only name them. "
                    + "Name the folder of the forum with --files DIR. A later run can add them."
            );
        if ((_options.OldUrl ?? _forum.Address) is null)
            _tally.Warnings.Add(
                "The dump does not say where the forum was, so only relative links in posts are rewritten. Add --old-url URL."
            );
    }
}
