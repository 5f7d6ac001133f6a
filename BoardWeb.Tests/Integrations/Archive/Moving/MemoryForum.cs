using Connect.Importers.Forums;
using Connect.Importers.Moving;
using Connect.Importers.Transfer;

namespace Connect.BoardWeb.Tests.Integrations.Archive.Moving;

/// <summary>A forum that a test builds, and can change between imports.</summary>
internal sealed class MemoryForum : IOldForum
{
    public static readonly DateTimeOffset Start = new(2015, 3, 1, 12, 0, 0, TimeSpan.Zero);

    public static readonly OldAudience Everybody = new(OldLevel.Everybody),
        Members = new(OldLevel.Members);

    public string Program { get; init; } = "phpbb";

    public string Description => "A forum in memory";

    public string Identity { get; init; } = Guid.NewGuid().ToString();

    public Uri? Address { get; init; } = new("https://old.example/forum/");

    public OldSignUp SignUp { get; set; }

    public List<OldPerson> People { get; } = [];

    public List<OldGroup> Groups { get; } = [];

    public List<OldChannel> Channels { get; } = [];

    public List<OldTopic> Topics { get; } = [];

    public List<OldRest> Rest { get; } = [];

    /// <summary>The folder of files: contents by their place.</summary>
    public Dictionary<string, byte[]> Files { get; } = [];

    /// <summary>With <see cref="Files"/>.</summary>
    public MoveOptions Options => new() { OpenFile = place => Files.TryGetValue(place, out var bytes) ? new MemoryStream(bytes) : null };

    /// <summary>The name is also the key.</summary>
    public static OldPerson Person(string name) => new(name, name, Start.AddDays(-1));

    public static OldAudience Named(params string[] people) => new(OldLevel.Named) { People = people };

    public static OldAudience InGroups(params string[] groups) => new(OldLevel.Named) { Groups = groups };

    /// <summary>The number is also the key, and gives the time.</summary>
    public static OldPost Post(int number, string? author, string text) =>
        new($"{number}", number, author, Start.AddMinutes(number), _ => text);

    public static OldTopic Topic(string key, string? channel, string title, params OldPost[] posts) =>
        new(key, channel, title, Start, posts);

    /// <summary>Adds a file to the folder.</summary>
    public OldFile File(string name, byte[] bytes)
    {
        Files[name] = bytes;
        return new(name, name, [name]);
    }

    /// <summary>The objects of a first import, without a board.</summary>
    public (List<MovedObject> Objects, MoveTally Tally, ForumIds Ids) Convert(MoveOptions? options = null, PresentBoard? board = null)
    {
        var tally = new MoveTally();
        var source = new ForumSource(this, options ?? Options, tally, (_, _) => null);
        source.Prepare(board ?? new([], []), CancellationToken.None);
        return ([.. source.Protections(), .. source.Content()], tally, source.Ids);
    }

    public async Task<ForumMove> ImportAsync(NewBoard board, MoveOptions? options = null)
    {
        using var client = new BoardClient(board.Node.Url, board.Token);
        var move = new ForumMove(client, this, options ?? Options);
        await move.PrepareAsync(CancellationToken.None);
        await move.RunAsync(CancellationToken.None);
        await board.Node.StepAsync();
        return move;
    }

    IEnumerable<OldPerson> IOldForum.People() => People;

    IEnumerable<OldGroup> IOldForum.Groups() => Groups;

    IEnumerable<OldChannel> IOldForum.Channels() => Channels;

    IEnumerable<OldTopic> IOldForum.Topics() => Topics;

    IEnumerable<OldRest> IOldForum.Rest() => Rest;

    IEnumerable<string> IOldForum.Notes() => [];
}
