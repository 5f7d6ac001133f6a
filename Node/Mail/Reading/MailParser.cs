using MimeKit;

namespace Connect.Node.Mail;

/// <summary>How emails are parsed, in the mailbox and in archives.</summary>
public static class MailParser
{
#pragma warning disable CS0618 // MimeKit has no other way to read these senders, and ids of imported posts and accounts depend on them.
    /// <summary>Old emails and bounces have senders without a domain, like "root". The size of an email limits its headers.</summary>
    public static readonly ParserOptions Options = new() { AllowAddressesWithoutDomain = true, MaxHeaderLength = int.MaxValue };
#pragma warning restore CS0618
}
