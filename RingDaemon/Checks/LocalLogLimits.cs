using Connect.Node;

namespace Connect.RingDaemon.Checks;

/// <summary>Limits the logs of a node and of HAProxy in a local ring, which has no supervisor that could do it.</summary>
/// <param name="ring">The folder of the ring.</param>
public sealed class LocalLogLimits(string ring, string node) : INodeCheck
{
    public TimeSpan Every => TimeSpan.FromMinutes(1);

    public Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        string[] folders = [Path.Combine(ring, node, "log"), Path.Combine(ring, "haproxy")];
        foreach (var log in folders.Where(Directory.Exists).SelectMany(folder => Directory.GetFiles(folder, "*.log")))
            LogLimit.Apply(log);
        return Task.FromResult(CheckResult.Passed);
    }
}
