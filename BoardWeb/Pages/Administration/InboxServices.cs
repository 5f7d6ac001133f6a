using Connect.BoardWeb.Integrations.Inbox;
using Connect.BoardWeb.Integrations.Mail;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>The services for replies and new topics by email, and what they add to other pages.</summary>
internal static class InboxServices
{
    public static void Add(IServiceCollection services)
    {
        services.AddSingleton<ExpectedReaders>().AddSingleton<OwnWords>();
        services.AddSingleton<Senders>().AddSingleton<MailThread>().AddSingleton<ChannelAddresses>().AddSingleton<TopicConfirmations>();
        services.AddSingleton<MailedReading>();
        services.AddSingleton<ReplyPlaces>().AddSingleton<AttachedFiles>().AddSingleton<MailPosting>().AddSingleton<MailIntake>();
        services.AddSingleton<InboxAnswers>().AddSingleton<InboxRound>().AddHostedService<InboxReader>();
        services.AddSingleton<InboxHealth>().AddSingleton<IOpenWork, OpenMailbox>();
        services.AddSingleton<IOpenWork, WaitingMails>();
    }

    private sealed class OpenMailbox(InboxHealth health) : IOpenWork
    {
        public async Task<OpenItem?> FindAsync(CancellationToken cancel) =>
            await health.CurrentAsync(cancel) switch
            {
                { Fault: not null } => new(T["Inbox.Broken"], null, InboxModel.Address),
                { Overdue: [var oldest, ..] } => new(T["Inbox.Overdue"], oldest.At, InboxModel.Address),
                _ => null,
            };
    }
}
