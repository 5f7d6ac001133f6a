using Connect.BoardWeb.Data.Jobs;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>The mail server has not accepted the board's last email. <c>status</c> shows the name of this type.</summary>
public sealed class MailServerFailedException : Exception;

/// <summary>Makes <c>status</c> warn while the mail server accepts no emails. The notes of <see cref="RelayHealth"/> are those of all
/// nodes, so only the sender reads them.</summary>
public sealed class RelayWatch(RelayHealth health, SenderSelection sender) : IJobSource
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    private bool _fails;

    public IEnumerable<Job> Jobs =>
        [Job.Every("mail server", Period, LookAsync) with { PartFault = () => _fails ? new MailServerFailedException() : null }];

    private async Task LookAsync(CancellationToken cancel) => _fails = sender.IsThisNode && await health.FaultAsync(cancel) is not null;
}
