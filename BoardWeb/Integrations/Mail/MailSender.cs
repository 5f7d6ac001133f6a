using System.Net.Sockets;
using Connect.BoardWeb.Metrics;
using Connect.Node.Settings;
using MailKit;
using MailKit.Net.Smtp;
using MailKit.Security;
using MimeKit;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>The result of sending an email.</summary>
public enum MailOutcome
{
    /// <summary>The mail server accepted it.</summary>
    Sent,

    /// <summary>The mail server accepts nothing at the moment, but a retry can succeed.</summary>
    NotSent,

    /// <summary>The mail server wants this message or its recipient later. Other messages need not wait.</summary>
    Deferred,

    /// <summary>The mail server refused it permanently.</summary>
    Refused,

    /// <summary>The connection ended during the transfer, so the result is unknown.</summary>
    InDoubt,
}

/// <summary>Sends emails through the configured mail server, with one connection for each.</summary>
public sealed class MailSender
{
    /// <summary>The deadline for connecting and sending. 30 s.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    private readonly MailSettings _settings;
    private readonly string _password;
    private readonly string _domain;
    private readonly BoardMetrics _metrics;
    private readonly ILogger<MailSender> _log;

    /// <exception cref="SettingsException">The password file cannot be read.</exception>
    public MailSender(NodeSettings settings, BoardMetrics metrics, ILogger<MailSender> log)
    {
        (_settings, _domain, _metrics, _log) = (settings.Mail, MailDomain.Of(settings), metrics, log);
        _password =
            _settings.Account.Length == 0 ? ""
            : _settings.Password.Length > 0 ? _settings.Password
            : SecretFile.Read(settings.Resolve(_settings.PasswordFile)).Trim();
    }

    /// <summary>A mail server is configured.</summary>
    public bool IsSetUp => _settings.IsSetUp;

    /// <summary>Tries once. Errors are logged without the server's message, because it can contain email addresses.</summary>
    /// <exception cref="OperationCanceledException">The board is stopping. The email may have been sent.</exception>
    public async Task<MailOutcome> SendAsync(MimeMessage message, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(Deadline);
        // The server cannot have accepted the email before the transfer starts.
        var (outcome, why) = (MailOutcome.NotSent, "");
        try
        {
            using var client = new SmtpClient
            {
                LocalDomain = _domain,
                CheckCertificateRevocation = false,
                Timeout = (int)Deadline.TotalMilliseconds,
            };
            await client.ConnectAsync(
                _settings.Host,
                _settings.Port,
                _settings.Tls switch
                {
                    MailTls.Tls => SecureSocketOptions.SslOnConnect,
                    MailTls.StartTls => SecureSocketOptions.StartTls,
                    _ => SecureSocketOptions.None,
                },
                limit.Token
            );
            if (_settings.Account.Length > 0)
                await client.AuthenticateAsync(_settings.Account, _password, limit.Token);
            // Otherwise MailKit turns an xn-- domain into Unicode, which Postfix takes for another domain.
            client.Capabilities &= ~SmtpCapabilities.UTF8;
            outcome = MailOutcome.InDoubt;
            await client.SendAsync(message, limit.Token);
            outcome = MailOutcome.Sent; // later connection errors do not matter
            await client.DisconnectAsync(true, limit.Token);
        }
        catch (SmtpCommandException e) when (outcome != MailOutcome.Sent)
        {
            outcome = OutcomeOf(e);
            why = $"the server answered {(int)e.StatusCode} ({e.ErrorCode})";
        }
        catch (Exception e) when (IsExpected(e) && !cancel.IsCancellationRequested)
        {
            why =
                e is OperationCanceledException ? $"it took longer than {Deadline.TotalSeconds:0} s"
                : e is AuthenticationException ? "the server did not accept the account or its password"
                : e.GetType().Name;
        }
        if (outcome == MailOutcome.Sent)
            _metrics.MailsSent.Inc();
        else
        {
            _metrics.MailsFailed.Inc();
            _log.LogWarning(
                "An email could not be sent through {Host}:{Port} ({Outcome}): {Reason}",
                _settings.Host,
                _settings.Port,
                outcome,
                why
            );
        }
        return outcome;
    }

    /// <summary>Only an answer to the recipient or the message is about this email. Others, and 421, concern all emails.</summary>
    private static MailOutcome OutcomeOf(SmtpCommandException e) =>
        (e.ErrorCode, e.StatusCode) switch
        {
            (not (SmtpErrorCode.RecipientNotAccepted or SmtpErrorCode.MessageNotAccepted), _) => MailOutcome.NotSent,
            (_, SmtpStatusCode.ServiceNotAvailable) => MailOutcome.NotSent,
            (_, < SmtpStatusCode.CommandUnrecognized) => MailOutcome.Deferred,
            _ => MailOutcome.Refused,
        };

    private static bool IsExpected(Exception e) =>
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
                or NotSupportedException
                or InvalidOperationException;
}
