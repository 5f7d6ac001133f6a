using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Files;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Daemon;

/// <summary>Asks all members about the bucket for files: before its settings change, and before files move.</summary>
public sealed class RingBucket(
    NodeSettings settings,
    BucketObjects objects,
    RingSettingsExchange exchange,
    IMembership membership,
    MemberClient client
)
{
    /// <summary>The number of objects of which a probe needs one.</summary>
    public const int Probed = 3;

    /// <summary>A copy of the bucket is asked for so many of the newest objects, and for as many random ones.</summary>
    private const int Sampled = 250;

    private static readonly TimeSpan AnswerTakes = BucketTrial.Deadline + TimeSpan.FromSeconds(5);

    private IEnumerable<Member> Others => membership.Current.Members.Where(m => m.Liveness != Liveness.Left && m.Name != settings.Name);

    /// <param name="changed">The groups that change.</param>
    /// <param name="notes">Gets what was tried with success.</param>
    /// <exception cref="SettingsException">The change would lose files. No option allows it.</exception>
    public async Task<Trial> TryChangeAsync(
        RingSettings current,
        RingSettings changed,
        bool noCheck,
        List<string> notes,
        CancellationToken cancel
    )
    {
        if (!changed.Groups.ContainsKey(RingSettings.Files))
            return Trial.Passed;
        var (before, after) = (OptionalSettings.Of(current).Files, OptionalSettings.Of(changed).Files);
        if (after.IsSetUp && !noCheck && await TryEverywhereAsync(changed, notes, cancel) is { Fault: not null } failed)
            return failed;
        // A ring without a bucket loses nothing, so a restored one can name a bucket that is still being filled.
        if (before.Place() != after.Place() && (before.IsSetUp || !noCheck) && await LossAsync(before, after, cancel) is { } loss)
            throw new SettingsException($"Nothing was changed. {loss}.");
        return Trial.Passed;
    }

    /// <summary>Tries the ring's bucket from this node.</summary>
    public async Task<Trial> TryAsync(RingSettings ring, CancellationToken cancel)
    {
        try
        {
            return await BucketTrial.RunAsync(OptionalSettings.Of(ring).Files, await objects.RingAsync(cancel), cancel);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            return new(NoRows(e));
        }
    }

    public async Task<FileStoreReport> OwnAsync(CancellationToken cancel)
    {
        var (files, server) = (settings.Files, settings.Database);
        var folder = server.DataFolder is { } named ? settings.Resolve(named) : null;
        return new(settings.Name, files.IsSetUp ? await FaultAsync(files, cancel) : "its settings name no bucket")
        {
            Bucket = files.Place(),
            OwnStore = settings.OwnFileStore(),
            FreeBytes = Directory.Exists(folder) ? new DriveInfo(folder).AvailableFreeSpace - server.MinFreeBytes : null,
        };
    }

    /// <summary>A report for each member, also for those that do not answer.</summary>
    public async Task<FileStoreReport[]> OfAllAsync(CancellationToken cancel)
    {
        await exchange.WithAllAsync(cancel);
        return await Task.WhenAll(Others.Select(OfAsync).Prepend(OwnAsync(cancel)));

        async Task<FileStoreReport> OfAsync(Member member) =>
            await client.GetAsync<FileStoreReport>(member.Facts.DaemonUrl, "/v1/settings/files/own", AnswerTakes, cancel)
            ?? new(member.Name, "it does not answer");
    }

    private static string NoRows(Exception e) => $"the database server does not answer: {e.Message.TrimEnd('.')}";

    private async Task<string?> FaultAsync(FileSettings files, CancellationToken cancel)
    {
        try
        {
            var newest = await objects.NewestAsync(Probed, cancel);
            return (await BucketTrial.ProbeAsync(files, newest.ConvertAll(stored => stored.Key), cancel)).Fault;
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            return NoRows(e);
        }
    }

    /// <summary>Every node serves files, and a firewall or a policy can let in only some.</summary>
    private async Task<Trial> TryEverywhereAsync(RingSettings changed, List<string> notes, CancellationToken cancel)
    {
        var own = await TryAsync(changed, cancel);
        if (own.Fault is not null)
            return own;
        var trials = await Task.WhenAll(Others.Select(OnAsync));
        var faults = Array.FindAll(trials, on => on.Trial?.Fault is not null);
        if (faults is [var first, ..])
            return new(string.Join(". ", faults.Select(on => $"On {on.Node}, {on.Trial!.Fault}")), first.Trial!.Cause);
        var tried = trials.Where(on => on.Trial is not null).Select(on => on.Node).Append(settings.Name).Order(StringComparer.Ordinal);
        notes.Add($"The bucket is private. An object was written, read and deleted from {string.Join(", ", tried)}.");
        if (trials.Select(on => on.Trial).Append(own).Contains(BucketTrial.KeepsVersions))
            notes.Add(Bucket.VersionsStay);
        var endpoint = OptionalSettings.Of(changed).Files.Endpoint;
        if (endpoint.Length > 0 && new Uri(endpoint) is { Scheme: "http", IsLoopback: false })
            notes.Add("With http, files reach the bucket unencrypted. Use it only in a private network.");
        return Trial.Passed;

        async Task<(string Node, Trial? Trial)> OnAsync(Member member)
        {
            var (url, body) = (member.Facts.DaemonUrl, exchange.Seal(changed));
            return (member.Name, await client.PostAsync<Trial>(url, "/v1/settings/try-bucket", body, AnswerTakes, cancel));
        }
    }

    /// <returns>Why files would be lost; null if none would.</returns>
    private async Task<string?> LossAsync(FileSettings before, FileSettings after, CancellationToken cancel)
    {
        try
        {
            var sample = await objects.NewestAsync(Sampled, cancel);
            if (sample.Count == 0)
                return before.IsSetUp && await objects.CountAsync(cancel) is > 0 and var left
                    ? $"The board still has to delete {left} objects from {before.Place()}. Try again in a few minutes"
                    : null;
            if (!after.IsSetUp)
                return $"Files are in {before.Place()}. Move them first: connect files move database";
            var (trial, missing) = await BucketTrial.MissingAsync(after, sample.Union(await objects.AnyAsync(Sampled, cancel)), cancel);
            if (trial.Fault is not null)
                return trial.Fault;
            // A copy cannot have what the original has lost.
            if (before.IsSetUp && await BucketTrial.MissingAsync(before, missing, cancel) is ({ Fault: null }, var lost))
                missing = [.. missing.Except(lost)];
            return missing.Count == 0
                ? null
                : $"{after.Place()} lacks objects of this board, such as {missing[0].Key}. Copy all objects to it first";
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            return $"It is not known whether files are in the bucket, because {NoRows(e)}";
        }
    }
}
