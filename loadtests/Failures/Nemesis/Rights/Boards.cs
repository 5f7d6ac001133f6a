using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.Nemesis.Rights;

/// <summary>Calls the API of single nodes.</summary>
public sealed class Boards(RingUnderTest ring) : IDisposable
{
    private readonly Dictionary<string, HttpClient> _boards = ring.Nodes.ToDictionary(
        node => node.Name,
        node => PostingClient.Connect($"{node.Settings.Web.Url}/api/v1/", ring.BoardToken)
    );

    /// <summary>Sends a change once.</summary>
    /// <exception cref="HttpRequestException">It has failed. Without a status below 500, it may have been saved.</exception>
    public async Task<(JsonNode Answer, bool IsPending)> ChangeAsync(string node, ApiChange change, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(change.Method, change.Path);
        request.Content = change.Body is null ? null : JsonContent.Create(change.Body);
        try
        {
            using var answer = await _boards[node].SendAsync(request, cancel);
            var (status, text) = (answer.StatusCode, await answer.Content.ReadAsStringAsync(cancel));
            return answer.IsSuccessStatusCode
                ? (JsonNode.Parse(text)!, status == HttpStatusCode.Accepted)
                : throw new HttpRequestException($"{node} answers {(int)status} to {change.Method} {change.Path}: {text}", null, status);
        }
        catch (OperationCanceledException e) when (!cancel.IsCancellationRequested)
        {
            throw new HttpRequestException($"{node} does not answer {change.Method} {change.Path}.", e);
        }
    }

    /// <summary>Whether a right is in force on a node; null if its board does not say.</summary>
    public async Task<bool?> AllowsAsync(string node, Right right, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, right.Path);
        request.Headers.Authorization = new("Bearer", right.Token);
        try
        {
            using var answer = await _boards[node].SendAsync(request, cancel);
            return answer.StatusCode switch
            {
                HttpStatusCode.OK => true,
                HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden or HttpStatusCode.NotFound => false,
                _ => null,
            };
        }
        catch (Exception e) when (e is HttpRequestException || (e is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            return null;
        }
    }

    public void Dispose()
    {
        foreach (var http in _boards.Values)
            http.Dispose();
    }
}
