using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Integrations.Callbacks;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Integrations.Mailings;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Moderation.People;
using Connect.BoardWeb.Reading.Lists;
using Connect.BoardWeb.Reading.Notifications;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Api;

public sealed record MailAddressBody(string? Address);

/// <param name="Token">The token from the link in the email.</param>
public sealed record MailConfirmBody(string? Token);

/// <param name="Frequency"><c>never</c>, <c>daily</c> or <c>weekly</c>.</param>
public sealed record DigestBody(string? Frequency);

/// <param name="Enabled">True for an email about each message, mention and reply that you have not seen.</param>
public sealed record NotificationMailsBody(bool? Enabled);

/// <summary>A field that is left out stays as it is.</summary>
/// <param name="Posts">True for every post of the channels that you follow, as from a mailing list.</param>
/// <param name="Summary">True for the best topics of each week in which you were away.</param>
/// <param name="Announcements">True for announcements by administrators.</param>
public sealed record SubscriptionsBody(bool? Posts, bool? Summary, bool? Announcements);

/// <summary>Which kinds of email you get, as in the request that changes them.</summary>
public sealed record SubscriptionsItem(bool Posts, bool Summary, bool Announcements);

/// <param name="Address">The email address; null if there is none.</param>
/// <param name="Confirmed">False until the user has confirmed the address. Until then only confirmation emails are sent there.</param>
/// <param name="Digest"><c>never</c>, <c>daily</c> or <c>weekly</c>.</param>
/// <param name="Sends">True if the board can send emails.</param>
/// <param name="Notifications">True if each unseen message, mention and reply is sent by email.</param>
/// <param name="Subscriptions">The other kinds of email that you get.</param>
/// <param name="Paused">True if emails could not be delivered, so only links are sent. Resume them on the page /account/mail.</param>
/// <param name="RequestedAddress">The address that replaces the confirmed one as soon as its link is used; null if there is none.</param>
public sealed record MailItem(
    string? Address,
    bool Confirmed,
    string Digest,
    bool Sends,
    bool Notifications,
    SubscriptionsItem Subscriptions,
    bool Paused,
    string? RequestedAddress
);

/// <summary>The result of a change.</summary>
public sealed record MailChanged(Guid Account, string Node, int Copies);

/// <summary>API endpoints for the email address and the digests of the user's own account.</summary>
internal static class MailEndpoints
{
    public static void AddMail(this IServiceCollection services)
    {
        services.AddRazorTemplating();
        services
            .AddSingleton<MailAddresses>()
            .AddSingleton<MailTokens>()
            .AddSingleton<MailSender>()
            .AddSingleton<RelayHealth>()
            .AddSingleton<MailComposer>()
            .AddSingleton<AccessMails>()
            .AddSingleton<RequestedMails>();
        services.AddSingleton<AddressRequests>().AddSingleton<IFurtherTokens>(p => p.GetRequiredService<AddressRequests>());
        services.AddHostedService<CredentialMails>();
        services.AddSingleton<MailRelay>().AddSingleton<MailIds>().AddSingleton<MailLogo>().AddSingleton<DigestComposer>();
        services.AddSingleton<PausedAddresses>().AddSingleton(PausedAddresses.Notice).AddSingleton(AccountModeration.Admitted);
        services.AddSingleton<MailLogReader>().AddSingleton<MailLog>().AddHostedService(p => p.GetRequiredService<MailLog>());
        services.AddSingleton<StaffMails>().AddJobs<StaffMailScheduler>();
        services.AddSingleton<Outbox>().AddHostedService(p => p.GetRequiredService<Outbox>());
        services.AddSingleton<DigestSender>().AddProjection<OpenDigests>().AddJobs<DigestScheduler>();
        services.AddSingleton<MailChoices>().AddSingleton<ICallbackRoute, NotificationMails>();
        services.AddSingleton<ISignInListener>(p => p.GetRequiredService<MailChoices>());
        services.AddSingleton<MailSubscriptions>().AddSingleton<MailPace>().AddSingleton<PostMailer>().AddSingleton<FollowedPosts>();
        services.AddSingleton<Announcements>().AddSingleton<AnnouncementFiles>().AddSingleton<MoveRecipients>().AddSingleton<MoveText>();
        services.AddSingleton<WeeklySummary>().AddSingleton<BestTopics>().AddSingleton<MailingRecipients>();
        services.AddSingleton<MailingSender>().AddSingleton<MailingRound>().AddJobs<MailingScheduler>();
        services.AddSingleton(CallbackDelays.Default).AddSingleton<CallbackLog>().AddSingleton<CallbackReader>();
        services.AddProjection<CallbackTriggers>().AddSingleton<CallbackSender>().AddHostedService<CallbackScheduler>();
    }

    /// <summary>
    /// An email address can be used to reset the password, so setting it requires the scope <c>administer</c>, like creating a token.
    /// </summary>
    public static void MapMail(this RouteGroupBuilder api)
    {
        api.MapGet("/mail", Get).Produces<MailItem>().WithSummary("Get your email address and how often you get a digest");
        api.MapPut("/mail/address", Give)
            .NotDelegated()
            .NotUnconfirmed()
            .NeedsScope(TokenScopes.Administer)
            .Changes<MailChanged>(404, 409, 422)
            .WithSummary("Set your email address; a confirmation link is sent there");
        api.MapPost("/mail/confirm", Confirm)
            .NotDelegated()
            .NeedsScope(TokenScopes.Administer)
            .Changes<MailChanged>(409, 422)
            .WithSummary("Confirm an email address with the token from the link");
        api.MapDelete("/mail/address", Remove)
            .NotDelegated()
            .NeedsScope(TokenScopes.Administer)
            .Changes<MailChanged>()
            .WithSummary("Remove your email address");
        api.MapPut("/mail/digest", Choose)
            .Changes<MailChanged>(422)
            .WithSummary("Choose how often you get a digest: never, daily or weekly");
        api.MapPut("/mail/notifications", ChooseNotifications)
            .Changes<MailChanged>(422)
            .WithSummary("Choose whether you get an email for each message, mention and reply that you have not seen");
        api.MapPut("/mail/subscriptions", Subscribe)
            .Changes<MailChanged>(422)
            .WithSummary("Choose whether you get every post of your channels, the weekly summary, and announcements");
    }

    private static async Task<IResult> Get(
        ApiCall call,
        MailAddresses addresses,
        MailChoices choices,
        MailSubscriptions subscriptions,
        PausedAddresses paused,
        AddressReads reads,
        RequestedMails requestedMails
    )
    {
        var choice = await addresses.OfAsync(call.Me, call.Cancel);
        var each = (await choices.OfAsync(call.Me, call.Cancel)).Enabled;
        var kinds = await subscriptions.OfAsync(call.Me, call.Cancel);
        var subscribed = new SubscriptionsItem(
            kinds.ContainsKey(Subscription.Posts),
            kinds.ContainsKey(Subscription.Summary),
            kinds.ContainsKey(Subscription.Announcements)
        );
        var address = choice.Address.Length > 0 ? choice.Address : null;
        if (address is not null)
            await reads.LogAsync(call.User, call.Cancel);
        var isPaused = await paused.IsPausedAsync(call.Me, call.Cancel);
        return Results.Ok(
            new MailItem(address, choice.Confirmed, choice.Digest, requestedMails.IsSetUp, each, subscribed, isPaused, choice.Requested)
        );
    }

    private static async Task<IResult> Give(MailAddressBody body, ApiCall call, AccountReader accounts, RequestedMails requestedMails)
    {
        if (Invalid(("address", MailRules.Fault(body.Address))) is { } invalid)
            return invalid;
        if (await accounts.FindAsync(call.Me, call.Cancel) is not { } account)
            return Problem(404, T["AccountNotHere"]);
        var (result, fault) = await requestedMails.GiveAsync(account, body.Address!, call.Cancel);
        return result is null ? Problem(409, fault!) : Changed(call, result);
    }

    private static async Task<IResult> Confirm(MailConfirmBody body, ApiCall call, MailAddresses addresses, MailTokens tokens)
    {
        var me = call.Me;
        if (await tokens.OfConfirmingAsync(body.Token, call.Cancel) is not { } given || given.Account.Id != me)
            return Invalid(
                ("token", "This token is not valid: it has expired, was revoked, or was not sent to you. Set your email address again.")
            )!;
        return await addresses.ConfirmAsync(me, given.Address, call.Cancel) is { } result
            ? Changed(call, result)
            : Problem(409, "You have changed or removed your email address since. Open the link in the latest email.");
    }

    private static async Task<IResult> Remove(ApiCall call, MailAddresses addresses) =>
        Changed(call, await addresses.RemoveAsync(call.Me, call.Cancel));

    private static async Task<IResult> Choose(DigestBody body, ApiCall call, MailAddresses addresses) =>
        DigestFrequency.All.Contains(body.Frequency)
            ? Changed(call, await addresses.ChooseAsync(call.Me, body.Frequency!, call.Cancel))
            : Invalid(("frequency", T["DigestFrequencyUnknown", string.Join(", ", DigestFrequency.All)]))!;

    private static async Task<IResult> ChooseNotifications(NotificationMailsBody body, ApiCall call, MailChoices choices) =>
        body.Enabled is { } enabled
            ? Changed(call, await choices.ChooseAsync(call.Me, enabled, call.Cancel))
            : Invalid(("enabled", "Set enabled to true or false."))!;

    private static async Task<IResult> Subscribe(SubscriptionsBody body, ApiCall call, MailSubscriptions subscriptions)
    {
        (string, bool?)[] choices =
        [
            (Subscription.Posts, body.Posts),
            (Subscription.Summary, body.Summary),
            (Subscription.Announcements, body.Announcements),
        ];
        return Changed(call, await subscriptions.ChooseAsync(call.Me, choices, call.Cancel));
    }

    private static IResult Changed(ApiCall call, WriteResult result) =>
        Done(null, new MailChanged(call.Me, call.Node, result.Copies), result);
}
