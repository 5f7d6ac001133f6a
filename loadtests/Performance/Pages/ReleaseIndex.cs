using System.Reflection;
using System.Runtime.Loader;
using Connect.LoadTests.Ring;
using Connect.Node.Ring;
using Dapper;

namespace Connect.LoadTests.Performance.Pages;

/// <summary>Writes the search index of <see cref="BoardRows"/> with the code of a release, as f47e6262 has it. A board takes several
/// times as long, because it asks its server for the state of each post.</summary>
/// <param name="programs">The folder of the release.</param>
public sealed class ReleaseIndex(string programs) : AssemblyLoadContext
{
    private const int PostsAtOnce = 20_000;

    /// <summary>A generated post has at most one revision, and a deletion has no body. Held and deleted posts get no words.</summary>
    private const string Posts = """
        SELECT p.id, p.topic_id, p.author_id, t.channel_id, t.title,
          CASE WHEN (SELECT value FROM decision WHERE subject_id = p.id AND property = 'waits' ORDER BY id DESC LIMIT 1) <> '' THEN NULL
            WHEN r.id IS NULL THEN p.body ELSE r.body END
        FROM post p FORCE INDEX (PRIMARY) STRAIGHT_JOIN topic t ON t.id = p.topic_id LEFT JOIN post_revision r ON r.post_id = p.id
        WHERE p.node = @origin AND p.id > @after ORDER BY p.id LIMIT @limit
        """;

    private readonly AssemblyDependencyResolver _files = new(Path.Combine(programs, "BoardWeb.dll"));

    /// <summary>False for e8f6dad4. Its board must make the index itself.</summary>
    public bool CanBeWritten => TypeOf("SearchIndex").GetRuntimeProperties().Any(property => property.Name == "ComparedFor");

    /// <summary>Whether the release can search by relevance.</summary>
    public bool Ranks => TypeOf("SearchIndex").Assembly.GetType("Connect.BoardWeb.Reading.Search.RankedSearch") is not null;

    /// <summary>Deletes the index of a node whose board does not run.</summary>
    /// <returns>Its path.</returns>
    public static string Delete(RingMember node)
    {
        var own = node.Settings.Resolve(node.Settings.Web.SearchFile);
        foreach (var end in new[] { "", "-wal", "-shm" })
            File.Delete(own + end);
        return own;
    }

    /// <summary>Marks an index as one for the rows of a node, and gives that node a copy. Its board must not run.</summary>
    public async Task CopyAsync(MeasuredBoard board, string file, RingUnderTest ring, RingMember node, CancellationToken cancel)
    {
        using var daemon = new DaemonApi(ring);
        var report = await daemon.GetAsync<NodeReport>(node, "/v1/node", TimeSpan.FromSeconds(30), cancel)
            ?? throw new MeasurementException($"The daemon in {node.Folder} does not answer.");
        // With another version, a board compares all posts with its index.
        using (var index = await OpenAsync(board, file, cancel))
            Call(index, "set_ComparedFor", report.RowsVersion);
        File.Copy(file, Delete(node));
    }

    public async Task WriteAsync(MeasuredBoard board, string file, CancellationToken cancel)
    {
        var postType = TypeOf("IndexedPost");
        var newPost = postType.GetConstructors()[0];
        using var index = await OpenAsync(board, file, cancel);
        var (topics, last) = (new HashSet<Guid>(), Guid.Empty);
        for (var next = ReadAsync(last); await next is [_, ..] rows; )
        {
            last = Id(rows[^1].Id);
            next = ReadAsync(last);
            var posts = Array.CreateInstance(postType, rows.Count);
            foreach (var (i, (id, topic, author, channel, title, body)) in rows.Index())
            {
                var ownTitle = topics.Add(Id(topic)) ? title : "";
                posts.SetValue(
                    newPost.Invoke([Id(id), (long)BoardRows.Origin, Id(topic), Id(author), ownTitle, body, Id(channel), false]),
                    i
                );
            }
            Call(index, "Add", (object)posts);
        }
        Call(index, "Mark", Call(Call(index, "IndexedUpTo"), "With", (long)BoardRows.Origin, last));

        Task<List<(byte[] Id, byte[], byte[], byte[], string, string?)>> ReadAsync(Guid after)
        {
            var values = new
            {
                origin = BoardRows.Origin,
                after = after.ToByteArray(bigEndian: true),
                limit = PostsAtOnce,
            };
            return board.SqlAsync(c => c.Query<(byte[] Id, byte[], byte[], byte[], string, string?)>(Posts, values).AsList(), cancel);
        }
    }

    protected override Assembly? Load(AssemblyName assemblyName) =>
        _files.ResolveAssemblyToPath(assemblyName) is { } path ? LoadFromAssemblyPath(path) : null;

    protected override nint LoadUnmanagedDll(string unmanagedDllName) =>
        _files.ResolveUnmanagedDllToPath(unmanagedDllName) is { } path ? LoadUnmanagedDllFromPath(path) : 0;

    private static Guid Id(byte[] bytes) => new(bytes, bigEndian: true);

    private static object Call(object target, string method, params object[] arguments)
    {
        const BindingFlags Any = BindingFlags.InvokeMethod | BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;
        return target.GetType().InvokeMember(method, Any, null, target, arguments, null)!;
    }

    private async Task<IDisposable> OpenAsync(MeasuredBoard board, string file, CancellationToken cancel)
    {
        var ring = await board.SqlAsync(c => Id(c.QueryFirst<byte[]>("SELECT id FROM ring")), cancel);
        return (IDisposable)Activator.CreateInstance(TypeOf("SearchIndex"), file, ring)!;
    }

    private Type TypeOf(string name) =>
        LoadFromAssemblyName(new("BoardWeb")).GetType($"Connect.BoardWeb.Reading.Search.{name}", throwOnError: true)!;
}
