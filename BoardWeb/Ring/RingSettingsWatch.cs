using Connect.Node;
using Connect.Node.Security;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Ring;

/// <summary>Keeps this board's settings up to date with those of the ring, so that a change needs no restart.</summary>
public sealed class RingSettingsWatch(NodeSettings settings, IClusterKeys keys, TimeProvider time, ILogger<RingSettingsWatch> log)
    : BackgroundService
{
    /// <summary>An unchanged file is used again after so many looks, because the file of a secret may have been repaired.</summary>
    private const int LooksUntilAgain = 10;

    private readonly RingSettingsFile _file = new(settings);
    private readonly Lock _gate = new();
    private RingSettings _ring = RingSettings.Empty;
    private DateTime _written;
    private string _logged = "";

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        Look(again: true); // before the first request
        return base.StartAsync(cancellationToken);
    }

    /// <summary>The settings of the ring, which the board uses from now on.</summary>
    public RingSettings ReadNow() => Look(again: true);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            for (var look = 1L; ; look++)
            {
                await time.NextTickAsync(ClusterKeyFile.LookEvery, stoppingToken);
                Look(again: look % LooksUntilAgain == 0);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Stopping.
        }
    }

    /// <summary>If the file cannot be read, the previous settings stay. The daemon reports that.</summary>
    private RingSettings Look(bool again)
    {
        lock (_gate)
        {
            Read(again);
            return _ring;
        }
    }

    private void Read(bool again)
    {
        var file = new FileInfo(_file.Path);
        var written = file.Exists ? file.LastWriteTimeUtc : default;
        if ((again || written != _written) && _file.TryRead(keys.Current) is { } ring)
        {
            settings.Use(ring);
            (_ring, _written) = (ring, written);
        }
        var ignored = string.Join(". ", settings.Ignored.Select(part => $"The board runs without {part.What}: {part.Reason}"));
        if (ignored != _logged && ignored.Length > 0)
            log.LogWarning("{Ignored}.", ignored);
        _logged = ignored;
    }
}
