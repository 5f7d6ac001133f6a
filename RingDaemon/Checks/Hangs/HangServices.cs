using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Checks;

/// <summary>Registers <see cref="HangCheck"/> and its parts.</summary>
internal static class HangServices
{
    /// <summary>Four hours, the longest wait for a restart.</summary>
    private const int DriverSeconds = 4 * 3600;

    public static void AddHangCheck(this IServiceCollection services, NodeSettings settings, DatabaseAccounts accounts)
    {
        var state = settings.Resolve(settings.StateFolder);
        var address = new ServerAddress(settings.LocalHost, settings.Database.Port);
        services
            .AddSingleton(_ => new ServerSilence(
                new(address, accounts.Daemon, schema: null, settings.Database.ServerTls(), maxThreads: 1, DriverSeconds),
                [.. accounts.All.Select(account => account.User)]
            ))
            .AddSingleton<ProgramProbes>()
            .AddSingleton(p => ActivatorUtilities.CreateInstance<StartedServer>(p, NoteIn<string>(StartedServer.File)))
            .AddSingleton(p => ActivatorUtilities.CreateInstance<RestartReport>(p, NoteIn<ProgramRestart[]>(RestartReport.File)))
            .AddSingleton(p =>
            {
                Func<IReadOnlyList<RingProblem>> problems = () => p.GetRequiredService<NodeChecks>().Problems;
                return ActivatorUtilities.CreateInstance<HangCheck>(p, problems);
            });
        // Only these nodes have a watcher. A local ring keeps what connect kill did to it.
        if (settings.SettingsFile == Installation.SettingsFile && (Installation.HasThisProgram || Installation.IsForeground))
            services.AddSingleton<INodeCheck>(p => p.GetRequiredService<HangCheck>());

        StoredNote<T> NoteIn<T>(string file)
            where T : class => new(new StateFile<T>(state, file));
    }
}
