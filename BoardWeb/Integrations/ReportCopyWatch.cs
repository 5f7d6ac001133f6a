using Connect.BoardWeb.Moderation;

namespace Connect.BoardWeb.Integrations;

/// <summary>Ends the copies of reports that nobody has decided in time.</summary>
public sealed class ReportCopyWatch : SenderWork
{
    private readonly ReportCopies _copies;
    private readonly ITimer _timer;

    public ReportCopyWatch(ReportCopies copies, SenderSelection sender, TimeProvider time, ILogger<ReportCopyWatch> log)
        : base(sender, time, log)
    {
        _copies = copies;
        _timer = time.CreateTimer(_ => Want(), null, TimeSpan.Zero, ReportCopies.SweepPause);
    }

    public override void Dispose()
    {
        _timer.Dispose();
        base.Dispose();
    }

    protected override Task WorkAsync(CancellationToken cancel) => _copies.EndLeftAsync(cancel);
}
