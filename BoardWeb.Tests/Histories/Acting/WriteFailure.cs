using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Microsoft.Extensions.DependencyInjection;

namespace Connect.BoardWeb.Tests.Histories.Acting;

/// <summary>Lets a node stop taking the writes of people and programs in the middle of a request.</summary>
internal sealed class WriteFailure
{
    public const string Cause = "The test has stopped the writes.";

    /// <summary>The number of writes that still pass. It is negative after a failure.</summary>
    private long _left = long.MaxValue;

    public void AddTo(IServiceCollection services)
    {
        var real = services.Single(service => service.ServiceType == typeof(Lazy<IWriteCheck>)).ImplementationFactory!;
        services.AddSingleton(provider => new Lazy<IWriteCheck>(() => new Check(this, ((Lazy<IWriteCheck>)real(provider)).Value)));
    }

    /// <returns>Also whether the request had more than so many writes.</returns>
    public async Task<(T Result, bool HasFailed)> AfterAsync<T>(int writes, Func<Task<T>> request)
    {
        Volatile.Write(ref _left, writes);
        try
        {
            return (await request(), Volatile.Read(ref _left) < 0);
        }
        finally
        {
            Volatile.Write(ref _left, long.MaxValue);
        }
    }

    private sealed class Check(WriteFailure failure, IWriteCheck real) : IWriteCheck
    {
        public async ValueTask CheckAsync(Actor actor, IReadOnlyList<NewRow> rows)
        {
            await real.CheckAsync(actor, rows);
            // A sign-in goes on without this row, but a history would not know the session.
            if (rows.All(row => row.Table.Name != "begun_session") && Interlocked.Decrement(ref failure._left) < 0)
                throw new NodeBusyException(Cause);
        }
    }
}
