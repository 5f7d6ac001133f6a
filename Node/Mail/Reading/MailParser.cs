using MimeKit;

namespace Connect.Node.Mail;

/// <summary>How emails are parsed, in the mailbox and in archives.</summary>
public static class MailParser
{
    /// <summary>Old emails and bounces have senders without a domain, like "root". The size of an email limits its headers.</summary>
    public static readonly ParserOptions Options = new() {
#pragma warning disable CS0618 // MimeKit has no other way to read these senders, and ids of imported posts and accounts depend on them.
        AllowAddressesWithoutDomain = true,
#pragma warning restore CS0618
        MaxHeaderLength = int.MaxValue };
}
