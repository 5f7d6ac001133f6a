using System.Collections.Concurrent;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Harness;

/// <summary>Several runs with one result. A run that fails makes the result void, but does not prevent the other runs.</summary>
public sealed class RunSeries(TextWriter progress)
{
    /// <summary>The share of the processor time that other programs may use between the runs.</summary>
    private const double MaxOtherWork = 0.25;

    private static readonly TimeSpan Sample = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentQueue<string> _failures = [];
    private readonly List<double> _otherWork = [];

    /// <summary>Reasons why the result is not valid; empty if it is.</summary>
    public IReadOnlyList<string> Void =>
        _otherWork.DefaultIfEmpty(0).Average() is > MaxOtherWork and var share
            ? [$"the machine was busy: between the runs, other programs used {share * 100:0} % of the processor time", .. _failures]
            : [.. _failures];

    /// <summary>The kind of file system that has the servers' data, like <c>ext4</c>. Flushes cost nothing on <c>tmpfs</c>.</summary>
    public static string FileSystem => Provenance.Line("findmnt", "--noheadings", "--output", "FSTYPE", "--target", Path.GetTempPath());

    /// <param name="name">The name of the run in messages.</param>
    /// <param name="run">Starts its servers, measures, and stops them.</param>
    /// <returns>Null if the run failed.</returns>
    public async Task<T?> RunAsync<T>(string name, Func<Task<T>> run, CancellationToken cancel)
        where T : class
    {
        var use = new ProcessorUse();
        await Task.Delay(Sample, cancel);
        _otherWork.Add(use.Share());
        return await TryAsync(name, run, cancel);
    }

    /// <summary>Like <see cref="RunAsync"/>, without the look at other programs: for a step before which servers of the measurement
    /// run. Several can run at the same time.</summary>
    public async Task<T?> TryAsync<T>(string name, Func<Task<T>> run, CancellationToken cancel)
        where T : class
    {
        await progress.WriteLineAsync($"{DateTime.Now:HH:mm:ss} {name}", cancel);
        try
        {
            return await run();
        }
        catch (Exception e) when (!cancel.IsCancellationRequested)
        {
            await progress.WriteLineAsync($"  failed: {e}", cancel);
            _failures.Enqueue($"{name} failed: {e.Message.Split('\n')[0].TrimEnd('.', ':')}");
            return null;
        }
    }
}
