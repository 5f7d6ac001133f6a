using System.Collections.Concurrent;
using System.Diagnostics;

namespace Connect.BoardWeb.Tests.Stage;

/// <summary>
/// Records the SQL statements of requests that are sent while it exists, in the order in which they ended. It uses the driver's traces, so
/// statements of background services and of other requests are left out.
/// </summary>
public sealed class SqlTrace : IDisposable
{
    private readonly ActivityListener _listener;
    private readonly ConcurrentQueue<string> _statements = new();

    /// <param name="thread">Also records the statements of the thread with this id; null for none.</param>
    public SqlTrace(int? thread = null)
    {
        Activity.SetIdFormat(ActivityIdFormat.W3C);
        Activity.Start();
        _listener = new()
        {
            ShouldListenTo = source => source.Name == "MySqlConnector",
            Sample = (ref options) =>
                IsRecorded(options.Parent.TraceId) ? ActivitySamplingResult.AllDataAndRecorded : ActivitySamplingResult.None,
            ActivityStopped = call =>
            {
                if (IsRecorded(call.TraceId) && call.OperationName == "Execute")
                    _statements.Enqueue((string?)call.GetTagItem("db.query.text") ?? (string?)call.GetTagItem("db.statement") ?? "?");
            },
        };
        ActivitySource.AddActivityListener(_listener);

        bool IsRecorded(ActivityTraceId trace) => trace == Activity.TraceId || Environment.CurrentManagedThreadId == thread;
    }

    /// <summary>Work is recorded while this or one of its children is the current activity.</summary>
    public Activity Activity { get; } = new(nameof(SqlTrace));

    /// <summary>One entry for each round trip. It can have several statements.</summary>
    public IReadOnlyCollection<string> Statements => _statements;

    public void Dispose()
    {
        _listener.Dispose();
        Activity.Dispose();
    }
}
