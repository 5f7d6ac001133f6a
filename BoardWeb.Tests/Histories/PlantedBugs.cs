using Connect.BoardWeb.Data.Changes;
using Connect.Node.Tables;
using Microsoft.Extensions.DependencyInjection;

namespace Connect.BoardWeb.Tests.Histories;

/// <summary>Faulty services for the running board, which histories must find.</summary>
internal static class PlantedBugs
{
    public static void MissReset(IServiceCollection services) => services.AddSingleton<Versions, VersionsWithoutReset>();

    public static void MissInvalidation(IServiceCollection services) => services.AddSingleton<Versions, VersionsWithoutPosts>();

    public static void SkipRow(IServiceCollection services)
    {
        for (var i = 0; i < services.Count; i++)
            if (services[i].ServiceType == typeof(IProjection) && services[i].ImplementationFactory is { } create)
                services[i] = ServiceDescriptor.Singleton<IProjection>(p => new WithoutOnePost((IProjection)create(p)));
    }

    /// <summary>Caches stay valid after a repair, but not after an import.</summary>
    private sealed class VersionsWithoutReset : Versions
    {
        public override void AddAll() { }

        public override void Add(Table table, params ReadOnlySpan<object?> subjects)
        {
            if (table == CoreTables.ImportNote)
                base.AddAll();
            base.Add(table, subjects);
        }
    }

    /// <summary>Caches stay valid after replies and edits.</summary>
    private sealed class VersionsWithoutPosts : Versions
    {
        public override void Add(Table table, params ReadOnlySpan<object?> subjects)
        {
            if (table != CoreTables.Post)
                base.Add(table, subjects);
        }
    }

    /// <summary>The projection never gets the first post of another node.</summary>
    private sealed class WithoutOnePost(IProjection projection) : IProjection
    {
        private Guid? _skipped;

        public Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
        {
            _skipped ??= changes
                .Where(row => row.Table == CoreTables.Post && row.Origin > 10)
                .Select(row => (Guid?)row.Id)
                .FirstOrDefault();
            return projection.ApplyAsync([.. changes.Where(row => row.Id != _skipped)], cancel);
        }

        public Task ResetAsync(CancellationToken cancel) => projection.ResetAsync(cancel);
    }
}
