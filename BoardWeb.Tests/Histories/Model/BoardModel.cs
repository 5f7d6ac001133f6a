using System.Text.RegularExpressions;

namespace Connect.BoardWeb.Tests.Histories.Model;

/// <summary>Says who can read which text. Each text has a word that is nowhere else.</summary>
internal sealed partial class BoardModel
{
    /// <summary>Every post contains it.</summary>
    public const string CommonWord = "harbour";

    public const string Search = $"/api/v1/search?q={CommonWord}&limit=200";

    private readonly Dictionary<string, Func<Person, bool>> _allowed = [];
    private readonly List<(string Word, Func<string> Address, Func<Person, bool> IsShown)> _expected = [];

    /// <summary>The words that moderators could read at any time, and those of them that are older than a report.</summary>
    private readonly HashSet<string> _moderated = [],
        _reportable = [];
    private readonly Person _moderator = new("any moderator") { Role = "moderator" };
    private int _words;

    public List<ISubject> Subjects { get; } = [];
    public bool NeedsApproval { get; set; }
    public bool HoldsListedWord { get; set; }

    /// <summary>The addresses at which somebody must find a text.</summary>
    public IEnumerable<string> Addresses => _expected.Select(text => text.Address()).Distinct();

    /// <summary>Nobody may read it until <see cref="Allow"/> says so.</summary>
    public string NewWord() => $"zq{++_words:000}x";

    /// <summary>Only these people may find the word, in any answer.</summary>
    public void Allow(string word, Func<Person, bool> readers) => _allowed[word] = readers;

    /// <summary>These people must find the word at this address.</summary>
    public void Expect(string word, string address, Func<Person, bool> readers) => _expected.Add((word, () => address, readers));

    public void AddVersion(Post post, string id, string word)
    {
        var version = new PostVersion(id, word);
        post.Versions.LastOrDefault()?.WasReplacedAfterSharing = post.WasShared;
        post.Versions.Add(version);
        Allow(word, p => post.Allows(version, p));
        _expected.Add((word, () => $"/t/{post.Topic.Id}", p => post.Shows(version, p)));
        _expected.Add((word, () => $"/api/v1/topics/{post.Topic.Id}/posts", p => post.Shows(version, p)));
        Expect(word, Search, p => post.Shows(version, p) && post is { IsHeld: false, Topic: { IsHeld: false, Channel: not null } });
    }

    public void AddTitle(Topic topic, string word)
    {
        topic.Titles.Add(word);
        if (topic.IsOpenTo(topic.Author))
            topic.KnownTitles.Add((topic.Author, word));
        Allow(word, p => topic.IsOpenTo(p) || topic.KnownTitles.Contains((p, word)));
        Expect(word, $"/t/{topic.Id}", p => topic.IsOpenTo(p) && topic.Titles[^1] == word);
    }

    /// <summary>Call it after each action, because many kinds of them close a report or open it again.</summary>
    /// <param name="all">Has the rows of all actions.</param>
    public async Task NoteReportsAsync(Replica all)
    {
        if (Subjects.OfType<Topic>().Where(topic => topic.Channel is null).ToList() is not [_, ..] conversations)
            return;
        var stored = new StoredRows(await all.AllAsync());
        foreach (var conversation in conversations)
            conversation.IsForModerators = stored.IsForModerators(conversation.Id.Replace("-", ""));
    }

    /// <summary>Call it after each action.</summary>
    public void NoteReaders()
    {
        foreach (var post in Subjects.OfType<Post>().Where(post => post.Topic.Channel?.IsOpenTo(Person.Guest) != true))
            post.Versions[^1].WasClosedToGuests = true;
        _moderated.UnionWith(_allowed.Where(word => word.Value(_moderator)).Select(word => word.Key));
    }

    /// <summary>The queue can keep what the reporter saw, and their node can have been behind.</summary>
    public void NoteReport()
    {
        NoteReaders();
        _reportable.UnionWith(_moderated);
    }

    /// <summary>The first leaked or missing word of an answer; null if there is none.</summary>
    public string? FaultOf(Person reader, string address, string answer)
    {
        var isQueue = reader.Moderates && address is "/moderation" or "/api/v1/reports";
        foreach (var word in Word().Matches(answer).Where(word => !(isQueue && _reportable.Contains(word.Value))))
            if (!address.Contains(word.Value) && _allowed.GetValueOrDefault(word.Value)?.Invoke(reader) != true)
                return $"{word} is leaked: {Answer.Around(answer, word.Index)}";
        if (reader == Person.Guest && address.StartsWith("/api/", StringComparison.Ordinal))
            return null;
        if (!reader.Moderates && Subjects.OfType<Topic>().Any(t => address.Contains(t.Id) && reader != t.Author && IsEmpty(t)))
            return null;
        return _expected
            .Where(text => text.Address() == address && text.IsShown(reader) && !answer.Contains(text.Word))
            .Select(text => $"{text.Word} is missing: {Answer.Around(answer, 0)}")
            .FirstOrDefault();
    }

    private bool IsEmpty(Topic topic) => topic.Channel is not null && !Subjects.OfType<Post>().Any(p => p.Topic == topic && p.IsPublished);

    [GeneratedRegex(@"zq\d{3,}x")]
    public static partial Regex Word();
}
