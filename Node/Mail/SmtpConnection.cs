using System.Net.Sockets;
using Connect.Node.Settings;
using MailKit;
using MailKit.Net.Smtp;
using MailKit.Security;

namespace Connect.Node.Mail;

/// <summary>Connects to the mail server. Boards send through it, and daemons check new settings in the same way.</summary>
public static class SmtpConnection
{
    /// <summary>The deadline for connecting and sending one email. 30 s.</summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    /// <summary>Connects and signs in. For the exceptions, see <see cref="IsExpected"/>.</summary>
    /// <param name="domain">See <see cref="MailDomain"/>.</param>
    public static async Task OpenAsync(this SmtpClient client, MailSettings mail, string domain, CancellationToken cancel)
    {
        (client.LocalDomain, client.CheckCertificateRevocation, client.Timeout) = (domain, false, (int)Deadline.TotalMilliseconds);
        var tls = mail.Tls switch
        {
            MailTls.Tls => SecureSocketOptions.SslOnConnect,
            MailTls.StartTls => SecureSocketOptions.StartTls,
            _ => SecureSocketOptions.None,
        };
        await client.ConnectAsync(mail.Host, mail.Port, tls, cancel);
        await client.SignInAsync(mail, cancel);
        // Otherwise MailKit turns an xn-- domain into Unicode, which Postfix takes for another domain.
        client.Capabilities.Disable(SmtpCapability.UTF8);
    }

    /// <summary>Whether the server, the network or the settings cause this exception, and not a defect.</summary>
    public static bool IsExpected(Exception e) =>
        e
            is IOException
                or SocketException
                or ProtocolException
                or AuthenticationException
                or System.Security.Authentication.AuthenticationException
                or SslHandshakeException
                or ServiceNotConnectedException
                or ServiceNotAuthenticatedException
                or CommandException
                or OperationCanceledException
                or TimeoutException
                or NotSupportedException
                or InvalidOperationException;
}
