using System.Collections.Concurrent;
using System.Text.Json;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Daemon;

/// <summary>What came of asking one member. With the default values, its daemon does not run or cannot answer yet.</summary>
/// <param name="Reply">Its answer.</param>
/// <param name="Fault">Why an operator must change something first.</param>
/// <param name="TimedOut">It did not answer in time, so it may be running.</param>
public sealed record JoinCallResult(JoinReply? Reply = null, string? Fault = null, bool TimedOut = false);

/// <summary>How a node asks a member whether it may join.</summary>
public interface IJoinCalls
{
    /// <param name="member">The address of the member's daemon.</param>
    Task<JoinCallResult> AskAsync(string member, JoinRequest request, CancellationToken cancel);
}

/// <summary>Requests to join and their answers, encrypted with the cluster's key.</summary>
public sealed class JoinCalls(NodeSettings settings, IClusterKeys keys, HttpClient http, TimeProvider time) : IJoinCalls, IDisposable
{
    private const int MaxBody = 64 << 10;

    private static readonly TimeSpan UnlimitedTolerance = TimeSpan.FromDays(3650);
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    /// <summary>For one answer. A member that is alive answers within a second.</summary>
    private static readonly TimeSpan Answer = TimeSpan.FromSeconds(3);

    /// <summary>For a member that was too slow before. A node without data cannot do without an answer.</summary>
    private static readonly TimeSpan SlowAnswer = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, bool> _slow = new();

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

    public async Task<JoinCallResult> AskAsync(string member, JoinRequest request, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(request.HoldsRing is null && _slow.TryRemove(member, out _) ? SlowAnswer : Answer);
        try
        {
            using var content = new ByteArrayContent(_questions.Seal(JsonSerializer.SerializeToUtf8Bytes(request, Json)));
            using var response = await http.PostAsync(new Uri(new Uri(member), "/v1/join"), content, deadline.Token);
            if ((int)response.StatusCode == StatusCodes.Status403Forbidden)
                return new(
                    Fault: $"{member} cannot decrypt the request: the key file {settings.KeyFile} or the cluster name "
                        + $"'{settings.Cluster}' of this node is wrong. Copy both from a member."
                );
            if (!response.IsSuccessStatusCode)
                return new();
            var body = await response.Content.ReadAsByteArrayAsync(deadline.Token);
            return _answers.TryOpen(body, out var opened)
                ? new(JsonSerializer.Deserialize<JoinReply>(opened, Json))
                : new(Fault: $"the answer of {member} is not encrypted with this cluster's key");
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            _slow[member] = true;
            return new(TimedOut: true);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or JsonException)
        {
            return new();
        }
    }

    public void Dispose()
    {
        _questions.Dispose();
        _answers.Dispose();
    }
}
