using System.Text.Json;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Daemon;

/// <summary>How a node asks a member whether it may join.</summary>
public interface IJoinCalls
{
    /// <param name="member">The address of the member's daemon.</param>
    /// <returns>The answer, or why an operator must change something first. Both are null if the member did not answer.</returns>
    Task<(JoinReply? Reply, string? Fault)> AskAsync(string member, JoinRequest request, CancellationToken cancel);
}

/// <summary>Requests to join and their answers, encrypted with the cluster's key.</summary>
public sealed class JoinCalls(NodeSettings settings, IClusterKeys keys, HttpClient http, TimeProvider time) : IJoinCalls, IDisposable
{
    private const int MaxBody = 64 << 10;

    private static readonly TimeSpan UnlimitedTolerance = TimeSpan.FromDays(3650);
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    /// <summary>For one answer. A member that is alive answers within a second.</summary>
    private static readonly TimeSpan Answer = TimeSpan.FromSeconds(3);

    // Different purposes, so that nobody can replay a captured request as an answer. Requests with a wrong time are accepted here, so that
    // Admission can tell the node that its clock is wrong.
    private readonly SealedPackets _questions = new(keys, settings.Cluster, "join", MaxBody, time) { Tolerance = UnlimitedTolerance };
    private readonly SealedPackets _answers = new(keys, settings.Cluster, "join-answer", MaxBody, time) { Tolerance = UnlimitedTolerance };

    /// <summary>Answers the encrypted request of another node.</summary>
    /// <returns>The encrypted answer; null if the request cannot be decrypted.</returns>
    public async Task<byte[]?> AnswerAsync(byte[] body, Func<JoinRequest, Task<JoinReply>> judge)
    {
        if (!_questions.TryOpen(body, out var opened))
            return null;
        JoinReply reply;
        try
        {
            reply = await judge(JsonSerializer.Deserialize<JoinRequest>(opened, Json)!);
        }
        catch (JsonException e)
        {
            reply = new(null, $"{settings.Name} cannot read the request: {e.Message}", null, null);
        }
        return _answers.Seal(JsonSerializer.SerializeToUtf8Bytes(reply, Json));
    }

    public async Task<(JoinReply? Reply, string? Fault)> AskAsync(string member, JoinRequest request, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(Answer);
        try
        {
            using var content = new ByteArrayContent(_questions.Seal(JsonSerializer.SerializeToUtf8Bytes(request, Json)));
            using var response = await http.PostAsync(new Uri(new Uri(member), "/v1/join"), content, deadline.Token);
            if ((int)response.StatusCode == StatusCodes.Status403Forbidden)
                return (
                    null,
                    $"{member} cannot decrypt the request: the key file {settings.KeyFile} or the cluster name '{settings.Cluster}' of "
                        + "this node is wrong. Copy both from a member."
                );
            if (!response.IsSuccessStatusCode)
                return (null, null);
            var body = await response.Content.ReadAsByteArrayAsync(deadline.Token);
            return _answers.TryOpen(body, out var opened)
                ? (JsonSerializer.Deserialize<JoinReply>(opened, Json), null)
                : (null, $"the answer of {member} is not encrypted with this cluster's key");
        }
        catch (Exception e)
            when (e is HttpRequestException or IOException or JsonException
                || (e is OperationCanceledException && !cancel.IsCancellationRequested)
            )
        {
            return (null, null);
        }
    }

    public void Dispose()
    {
        _questions.Dispose();
        _answers.Dispose();
    }
}
