using System.Diagnostics;
using System.Text.Json.Nodes;
using Connect.Backup.Support;
using Connect.Cli.Local;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;

namespace Connect.Cli.Targets;

/// <summary>The ring of a command. Requests go to any daemon that answers.</summary>
/// <param name="Folder">The folder of a local ring; null if the ring was selected by a daemon's URL.</param>
/// <param name="Ring">The description of the local ring.</param>
/// <param name="Urls">The URLs of the known daemons.</param>
/// <param name="KeyFile">The cluster's key file. It is read for each call, because a verb that watches continues while the key is
/// rotated.</param>
/// <param name="CaFile">The authority that signed the daemons' certificates; null if none was named.</param>
/// <param name="Commands">Commands for this ring, as they have to be typed here.</param>
/// <param name="Messages">Receives messages for people.</param>
internal sealed record RingConnection(
    RingFolder? Folder,
    RingDescription? Ring,
    IReadOnlyList<string> Urls,
    string KeyFile,
    string? CaFile,
    RingCommands Commands,
    TextWriter Messages
)
{
    /// <summary>The lists of a status with fixes.</summary>
    private static readonly string[] Findings = ["problems", "warnings"];

    /// <summary>The node on this machine, if the command goes to it.</summary>
    public NodeSettings? Installed { get; init; }

    /// <summary>The longest wait for the state of the ring. On an overloaded machine, a daemon can need a minute while posts still
    /// work.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(90);

    /// <summary>The time between two messages during that wait. After the first one, the other members are asked too.</summary>
    public TimeSpan ProgressInterval { get; init; } = DaemonClient.Deadline;

    /// <exception cref="SettingsException">This machine has lost its address. An order could go to the node that has it now.</exception>
    public DaemonClient Daemon(string url)
    {
        if (Installed is not null)
            OwnAddress.Require(Installed);
        return new(Installed?.Reach(url) ?? url, ClusterKeys.Load(KeyFile).ApiToken, CaFile);
    }

    /// <summary>Reads the state of the whole ring.</summary>
    /// <exception cref="DaemonUnreachableException">No daemon answered.</exception>
    /// <exception cref="DaemonRefusedException">No daemon gave an answer, and at least one refused.</exception>
    public async Task<Answered<RingReport>> StatusAsync(CancellationToken cancel)
    {
        var answer = await FirstAsync<RingReport>("/v1/status", report => report.Ring.View, cancel);
        Remember(answer.Value.Ring.View, answer.Value.Nodes.Select(n => n.Daemon.Url));
        if (answer.Value.Commands is not { } made || Folder is not null)
            return answer;
        foreach (var finding in Findings.SelectMany(list => answer.Json[list]?.AsArray() ?? []))
        {
            if (finding?["fix"]?.GetValue<string>() is { } fix)
                finding["fix"] = Commands.Adapted(fix, made);
            // Only this reason has a command. Others can quote errors like "connect failed".
            if ((string?)finding?["problem"] == ProblemKind.BoardLacksRows.Name)
                finding["reason"] = Commands.Adapted((string)finding["reason"]!, made);
        }
        return answer with { Value = answer.Json.Read<RingReport>() };
    }

    /// <summary>Reads all members that a daemon knows.</summary>
    /// <inheritdoc cref="StatusAsync"/>
    public async Task<Answered<MembersReport>> MembersAsync(CancellationToken cancel)
    {
        var answer = await FirstAsync<MembersReport>("/v1/members", report => report.View, cancel);
        Remember(answer.Value.View, answer.Value.Members.Where(m => m.Liveness != MemberLiveness.Left).Select(m => m.Daemon));
        return answer;
    }

    /// <summary>A daemon that answers. Use it for expensive requests that should not be sent to all daemons.</summary>
    /// <exception cref="DaemonUnreachableException">No daemon answered.</exception>
    public async Task<DaemonClient> AnyDaemonAsync(CancellationToken cancel) => (await MembersAsync(cancel)).Daemon;

    /// <summary>The daemon of one node: the one that <c>--node</c> names, or the one of that name in the ring.</summary>
    /// <exception cref="UsageException">The node is not named, or the ring has no such node.</exception>
    public async Task<DaemonClient> DaemonOfAsync(string? name, CancellationToken cancel)
    {
        if (name is null)
            return Ring is null
                ? Daemon(Urls[0])
                : throw new UsageException($"Name a node: {string.Join(", ", Ring.Nodes.Select(n => n.Name))}.");
        if (Ring?.Nodes.FirstOrDefault(n => n.Name == name) is { } local)
            return Daemon(Ring.DaemonUrl(local));
        var nodes = (await StatusAsync(cancel)).Value.Nodes;
        return nodes.FirstOrDefault(n => n.Name == name) is { } node
            ? Daemon(node.Daemon.Url)
            : throw new UsageException($"This ring has no node '{name}'. Its nodes: {string.Join(", ", nodes.Select(n => n.Name))}.");
    }

    /// <summary>
    /// Asks the named daemons at the same time and uses the first answer, so that one that hangs causes no delay. If they fail or are slow,
    /// it also asks the members that they named earlier. A daemon outside the ring knows only itself, so its answer is used only if there
    /// is no other.
    /// </summary>
    /// <param name="viewOf">Returns the version of the membership view in an answer; 0 outside the ring.</param>
    private async Task<Answered<T>> FirstAsync<T>(string path, Func<T, long> viewOf, CancellationToken cancel)
    {
        var (began, asked, failures) = (Stopwatch.GetTimestamp(), new List<Task<Answered<T>>>(), new List<Exception>());
        var others = Folder is null ? KnownDaemons.Beside(Urls[0]) : [];
        Answered<T>? outside = null;
        Ask(Urls);
        for (var progress = Task.Delay(ProgressInterval, cancel); asked.Count > 0; )
        {
            if (await Task.WhenAny([.. asked, progress]) is not Task<Answered<T>> first)
            {
                await progress;
                var waited = $"{Stopwatch.GetElapsedTime(began).TotalSeconds:0} s of at most {Patience.TotalSeconds:0} s";
                Report($"No daemon has answered after {waited}. The machine may be overloaded.");
                progress = Task.Delay(ProgressInterval, cancel);
                continue;
            }
            asked.Remove(first);
            try
            {
                var answer = await first;
                if (viewOf(answer.Value) != 0)
                    return answer;
                outside ??= answer;
            }
            catch (Exception e) when (e is DaemonUnreachableException or DaemonRefusedException)
            {
                failures.Add(e);
                if (e is DaemonUnreachableException && others.Count > 0)
                    Report(e.Message);
            }
        }
        return outside
            ?? throw (
                failures.Find(e => e is DaemonRefusedException)
                ?? new DaemonUnreachableException(
                    failures is [var only] ? only.Message : $"None of {failures.Count} daemons answers ({failures[0].Message})"
                )
            );

        void Ask(IEnumerable<string> urls) => asked.AddRange(urls.Select(url => AskAsync<T>(Daemon(url), path, cancel)));

        void Report(string message)
        {
            Messages.WriteLine($"connect: {message}{(others.Count > 0 ? " Asking the other members." : "")}");
            Ask(others);
            others = [];
        }
    }

    private async Task<Answered<T>> AskAsync<T>(DaemonClient daemon, string path, CancellationToken cancel)
    {
        var answer = await daemon.GetAsync(path, cancel, IsFrozen(daemon.Url) ? DaemonClient.Deadline : Patience);
        return new(daemon, answer, answer.Read<T>());
    }

    /// <summary>Only the processes of a local ring can be seen.</summary>
    private bool IsFrozen(string url) =>
        Ring?.Nodes.FirstOrDefault(n => Ring.DaemonUrl(n) == url) is { } node
        && Folder?.Node(node.Name).Process(NodePart.Daemon).Running is { IsStopped: true };

    private void Remember(long view, IEnumerable<string> daemons)
    {
        if (Folder is null && view != 0)
            KnownDaemons.Remember(daemons.Append(Urls[0]));
    }
}

/// <summary>The answer of a daemon.</summary>
/// <param name="Daemon">The daemon.</param>
/// <param name="Json">The original answer, because a newer daemon can send fields that this program does not know.</param>
internal sealed record Answered<T>(DaemonClient Daemon, JsonNode Json, T Value);
