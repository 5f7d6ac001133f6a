using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.ScenarioFiles.Steps;
using Connect.Node.Database;

namespace Connect.LoadTests.ScenarioFiles.Running;

/// <summary>Recognizes the posts and topics that a board has acknowledged, from the API and from forms. Their texts belong to the user
/// and have no token for the ledger, so <see cref="AsTokens"/> gives the stored rows the tokens of the requests that they match.</summary>
/// <param name="readsPrivate">False if private conversations cannot be read afterwards. They are left out then.</param>
internal sealed partial class AcknowledgedPosts(bool readsPrivate)
{
    /// <summary>The first post of a topic has the id of the topic here, because a form's answer does not name the post.</summary>
    private readonly ConcurrentDictionary<(Guid Id, Guid? Text), (Guid Topic, string Token)> _posts = new();

    /// <summary>The tokens of the requests without an answer, by their text. The board may have saved them.</summary>
    private readonly ConcurrentDictionary<Guid, ConcurrentQueue<string>> _unanswered = new();

    private readonly ConcurrentDictionary<Guid, bool> _unreadable = new();

    private readonly Guid _lowestOfRun = Uuid7.LowestAt(DateTime.UtcNow);

    public Ledger Ledger { get; } = new();

    public IReadOnlyCollection<Guid> Topics => [.. _posts.Values.Select(post => post.Topic).Distinct()];

    /// <summary>True if this redirect of a form says that copies are pending.</summary>
    public static bool IsPending(Uri? location) => location is not null && Pending().IsMatch(location.Query);

    /// <param name="status">Null if there was no answer.</param>
    /// <param name="location">The answer's header.</param>
    public void Record(Request request, int? status, Uri? location, string? node)
    {
        if (request.Method != HttpMethod.Post || PostingPath().Match(request.Address.AbsolutePath) is not { Success: true } path)
            return;
        if (request.Address.Query.Contains("handler=", StringComparison.OrdinalIgnoreCase))
            return;
        var (token, text) = (LedgerJudge.NewToken(), request.PostText is null ? (Guid?)null : Fingerprint(request.PostText));
        if (status is null or >= 500)
        {
            Ledger.GiveUp(token);
            _unanswered.GetOrAdd(text ?? Guid.Empty, _ => new()).Enqueue(token);
        }
        if (status is not (201 or 202 or 302 or 303) || location is null)
            return;
        var (topicPart, postPart) = (
            TopicPath().Match(location.AbsolutePath).Groups[1].Value,
            location.Fragment.Replace("#p-", "", StringComparison.Ordinal)
        );
        if (!Guid.TryParse(topicPart, out var topic) || !Guid.TryParse(path.Groups["reply"].Success ? postPart : topicPart, out var id))
            return;
        if (path.Groups["private"].Success && !readsPrivate)
            _unreadable[topic] = true;
        // A repeated request is answered with the post that it has already created.
        if (!_unreadable.ContainsKey(topic) && _posts.TryAdd((id, text), (topic, token)))
            Ledger.Add(new Acknowledged("", token, id, node ?? "", Clock.Now, status == 202 || IsPending(location) ? 202 : 201, 1));
    }

    /// <param name="stored">The rows of <see cref="Topics"/> on one node.</param>
    /// <returns>The rows that this run has written, each with the token of its request as its body.</returns>
    public IReadOnlyCollection<StoredPost> AsTokens(IReadOnlyDictionary<Guid, StoredPost[]> stored)
    {
        var found = new List<StoredPost>();
        var unanswered = _unanswered.ToDictionary(same => same.Key, same => new Queue<string>(same.Value));
        foreach (var topic in _posts.GroupBy(post => post.Value.Topic))
        {
            var rows = stored.GetValueOrDefault(topic.Key, []);
            var others = rows.ToDictionary(row => row.Id);
            var (tokens, keys) = (new Dictionary<Guid, string>(), new HashSet<string?>());
            foreach (var ((id, text), (_, token)) in topic)
            {
                var rowId = id == topic.Key ? FirstPost(rows, text) : id;
                if (!others.Remove(rowId, out var row))
                    continue;
                var isSame = text is null || row.IsChanged || Fingerprint(row.Body) == text;
                found.Add(new(id, isSame ? token : "", null));
                tokens[text ?? Guid.Empty] = token;
                keys.Add(row.RequestKey);
            }
            // In an older topic, other people can have written the same text.
            if (topic.Key < _lowestOfRun || topic.All(post => post.Key.Id != topic.Key))
                continue;
            // Each request without an answer explains one further row. Any other one is a second copy.
            foreach (var row in others.Values.Where(row => row.RequestKey is null || keys.Add(row.RequestKey)))
            {
                var text = Fingerprint(row.Body);
                if ((unanswered.TryGetValue(text, out var open) && open.TryDequeue(out var token)) || tokens.TryGetValue(text, out token))
                    found.Add(new(row.Id, token, null));
            }
        }
        return found;
    }

    /// <summary>The earliest row with this text. Clocks differ, so a quick reply can have a lower id than the first post.</summary>
    private static Guid FirstPost(StoredPost[] rows, Guid? text) =>
        rows.Where(row => text is null || row.IsChanged || Fingerprint(row.Body) == text).Select(row => row.Id).DefaultIfEmpty().Min();

    private static Guid Fingerprint(string text) =>
        new(SHA256.HashData(Encoding.UTF8.GetBytes(text.ReplaceLineEndings("\n").Trim()))[..16]);

    [GeneratedRegex(
        @"^/(?:(?<reply>api/v1/topics/[^/]+/posts|t/[^/]+(?:/[^/]+)?)|(?<private>api/v1/conversations|new-message)"
            + @"|api/v1/channels/[^/]+/topics|c/[^/]+/new|new-topic)/?$",
        RegexOptions.IgnoreCase
    )]
    private static partial Regex PostingPath();

    [GeneratedRegex("^/t/([^/]+)")]
    private static partial Regex TopicPath();

    [GeneratedRegex(@"[?&]pending=1\b")]
    private static partial Regex Pending();
}
