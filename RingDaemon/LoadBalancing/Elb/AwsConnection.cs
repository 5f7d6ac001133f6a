using System.Xml.Linq;
using Amazon.Runtime;
using Amazon.Runtime.Credentials;
using Amazon.Util;
using Connect.Node;
using Connect.Node.Settings;

namespace Connect.RingDaemon.LoadBalancing.Elb;

/// <summary>Calls AWS with credentials and a deadline, one call at a time. Every failure becomes an <see cref="ElbException"/>. The SDK is
/// loaded with the first call.</summary>
/// <param name="region">Like <c>eu-west-1</c>.</param>
/// <param name="endpoint">The address of the API; the region's public endpoint if it is empty.</param>
internal sealed class AwsConnection(string region, string endpoint, TimeProvider time) : IDisposable
{
    /// <summary>The API answers within a second. The first call also loads the SDK, finds credentials and opens a connection.</summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(10);

    /// <summary>In bytes. A target group has at most 1,000 targets, and each needs less than 1 KiB.</summary>
    private const int MaxAnswer = 1 << 20;

    private readonly Uri _endpoint = new(endpoint.Length > 0 ? endpoint : PublicEndpoint(region));
    private HttpClient? _http;
    private AwsQueryClient? _client;
    private Task _running = Task.CompletedTask;

    /// <summary>Finds credentials; null for the SDK's default chain.</summary>
    public Func<AWSCredentials>? FindCredentials { get; init; }

    /// <summary>The address of the API in a region.</summary>
    public static string PublicEndpoint(string region) =>
        $"https://elasticloadbalancing.{region}.amazonaws.com{(region.StartsWith("cn-", StringComparison.Ordinal) ? ".cn" : "")}";

    /// <summary>Sends one request to Elastic Load Balancing.</summary>
    /// <returns>The root element of the answer.</returns>
    /// <exception cref="ElbException">The call failed or took too long. A change may have been made nevertheless.</exception>
    public Task<XElement> CallAsync(string action, string version, Dictionary<string, string> parameters, CancellationToken cancel) =>
        RunAsync(action, limit => SendAsync(action, new(parameters) { ["Action"] = action, ["Version"] = version }, limit), cancel);

    /// <summary>Asks the instance metadata service for the id of this machine.</summary>
    /// <exception cref="ElbException">The service does not answer.</exception>
    public Task<string> InstanceIdAsync(CancellationToken cancel) =>
        RunAsync("The request for the instance id", _ => Task.FromResult(ReadInstanceId()), cancel);

    public void Dispose()
    {
        _client?.Dispose();
        _http?.Dispose();
    }

    private static string ReadInstanceId() =>
        EC2InstanceMetadata.InstanceId is var id && ElbSettings.IsInstanceId(id)
            ? id
            : throw new ElbException(
                "The instance metadata service did not give the id of this machine",
                "enable the instance metadata service, or set loadBalancer:elb:instanceId and restart the daemon"
            );

    /// <summary>While the SDK looks for credentials or metadata, it blocks its thread and cannot be cancelled. So it runs on another
    /// thread, and no further call begins until it has returned.</summary>
    private async Task<T> RunAsync<T>(string what, Func<CancellationToken, Task<T>> call, CancellationToken cancel)
    {
        using var deadline = new CancellationTokenSource(Deadline, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancel);
        var limit = either.Token;
        try
        {
            await _running.WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            limit.ThrowIfCancellationRequested();
            var running = Task.Run(() => call(limit), limit);
            _running = running;
            return await running.WaitAsync(limit);
        }
        catch (Exception e) when (e is not ElbException)
        {
            cancel.ThrowIfCancellationRequested();
            // The SDK passes on exceptions of HTTP, XML and files, and documents none of them.
            throw deadline.IsCancellationRequested
                ? new ElbException($"{what} did not end within {Deadline.TotalSeconds:0} s", FixAfterDeadline)
                : new ElbException($"{what} failed: {e.GetBaseException().Message}", ElbException.CheckNetwork);
        }
    }

    /// <summary>Without a client, the search for credentials has not ended.</summary>
    private string FixAfterDeadline => _client is null ? ElbException.CheckCredentials : ElbException.CheckNetwork;

    private async Task<XElement> SendAsync(string action, Dictionary<string, string> parameters, CancellationToken cancel)
    {
        var client = _client ??= new(Credentials(), _endpoint, region, _http ??= NewHttpClient());
        try
        {
            var answer = await client.SendAsync(parameters, cancel);
            // Another answer, for example the page of a proxy, must not count as "no targets" or as a success.
            return answer.Name.LocalName == $"{action}Response"
                ? answer
                : throw new ElbException($"{action} got an answer that is not from the API", ElbException.CheckNetwork);
        }
        catch (AmazonServiceException e) when (e.ErrorCode is { Length: > 0 } code)
        {
            if (ElbException.RejectsCredentials(code))
            {
                // The SDK renews the credentials of a role, but not those from a file. So the next call looks for them again.
                _client = null;
                client.Dispose();
            }
            throw ElbException.Answered(action, code, e.Message);
        }
        catch (AmazonServiceException e) when (e.StatusCode != 0)
        {
            throw new ElbException($"{action} failed with HTTP status {(int)e.StatusCode}", ElbException.CheckNetwork);
        }
    }

    private AWSCredentials Credentials()
    {
        try
        {
            using var chain = new DefaultAWSCredentialsIdentityResolver(); // a new one, because the shared one keeps what it has found
            var credentials = FindCredentials is null ? chain.ResolveIdentity(null) : FindCredentials();
            _ = credentials.GetCredentials(); // fails if the machine has no instance profile
            return credentials;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The SDK's message has many lines, and can contain the output of a program that prints credentials.
            throw new ElbException($"No AWS credentials were found ({e.GetType().Name})", ElbException.CheckCredentials);
        }
    }

    private HttpClient NewHttpClient() =>
        new(
            new WholeAnswer(
                new SocketsHttpHandler
                {
                    UseProxy = !_endpoint.IsLoopback,
                    AllowAutoRedirect = false,
                    PooledConnectionLifetime = TimeSpan.FromMinutes(5), // the addresses of the API change
                }.WrapSocketErrors()
            )
        );

    /// <summary>The SDK reads an answer without a deadline and without a limit. So it gets answers that are complete.</summary>
    private sealed class WholeAnswer(HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var answer = await base.SendAsync(request, cancellationToken);
            try
            {
                await answer.Content.LoadIntoBufferAsync(MaxAnswer, cancellationToken);
                return answer;
            }
            catch
            {
                answer.Dispose();
                throw;
            }
        }
    }
}
