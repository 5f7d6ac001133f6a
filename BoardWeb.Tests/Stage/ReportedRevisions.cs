using System.Collections.Concurrent;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Convergence.Locks;

namespace Connect.BoardWeb.Tests.Stage;

/// <summary>The latest revisions on the server of a <see cref="FakeDaemon"/>, unless a test says otherwise.</summary>
public sealed class ReportedRevisions(NodeSettings settings) : ILatestRevisions, IDisposable
{
    private readonly LatestRevisions _real = new(
        new Database(new("127.0.0.1", settings.Database.Port), Server.Board, settings.Database.Schema, tls: false, 1, 60)
    );

    /// <summary>Replaces the answer for all keys of a collection.</summary>
    public ConcurrentDictionary<string, Func<Guid?>> Instead { get; } = new();

    public Task<Guid?> ReadAsync(string collection, string key, CancellationToken cancel) =>
        Instead.TryGetValue(collection, out var latest) ? Task.FromResult(latest()) : _real.ReadAsync(collection, key, cancel);

    public void Dispose() => _real.Dispose();
}
