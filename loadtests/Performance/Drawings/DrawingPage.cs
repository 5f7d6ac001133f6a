using System.Net.ServerSentEvents;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Connect.LoadTests.Load;

namespace Connect.LoadTests.Performance.Drawings;

/// <summary>What <c>drawing.js</c> does, without a browser: it follows a drawing, and continues on the next node after a failure.</summary>
/// <param name="nodes">The first one is used first.</param>
/// <param name="pixels">The size of a canvas; 0 for a whiteboard.</param>
/// <param name="arrived">Gets the key of each new stroke, or the number of each changed pixel, with the time.</param>
public sealed class DrawingPage(IReadOnlyList<HttpClient> nodes, Guid topic, int pixels, Action<string, long> arrived)
{
    private readonly SortedSet<string> _edits = new(StringComparer.Ordinal);
    private readonly byte[] _colors = new byte[(pixels + 1) / 2];
    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile string _position = "~0";

    public Task Opened => _opened.Task;

    public string Position => _position;

    /// <summary>For a canvas, the same hash as that of a node. For a whiteboard, <see cref="HashOf"/> of its edits.</summary>
    public string Hash => pixels > 0 ? Convert.ToHexStringLower(SHA256.HashData(_colors)) : HashOf(_edits);

    public static string HashOf(IEnumerable<string> ids) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Concat(ids.Order(StringComparer.Ordinal)))));

    /// <summary>Reads a stream and discards it, as the cheapest possible watcher.</summary>
    /// <returns>False if the stream ended before <paramref name="stop"/>.</returns>
    public static async Task<bool> DrainAsync(Stream stream, CancellationToken stop)
    {
        try
        {
            await using (stream)
                await stream.CopyToAsync(Stream.Null, 16 << 10, stop);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // The result says why.
        }
        return stop.IsCancellationRequested;
    }

    public async Task RunAsync(CancellationToken stop)
    {
        for (var attempt = 0; !stop.IsCancellationRequested; attempt++)
        {
            try
            {
                await FollowAsync(nodes[attempt % nodes.Count], stop);
            }
            catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(200), CancellationToken.None);
            }
        }
    }

    private async Task FollowAsync(HttpClient node, CancellationToken stop)
    {
        Apply(await node.GetByteArrayAsync($"/t/{topic}/drawing/changes?after={_position}", stop));
        await using var stream = await node.GetStreamAsync($"/t/{topic}/drawing/live?after={_position}", stop);
        _opened.TrySetResult();
        await foreach (var each in SseParser.Create(stream, (_, data) => data.ToArray()).EnumerateAsync(stop))
            if (each.EventType == "behind" || (each.EventType == "changes" && !Apply(each.Data)))
                return;
    }

    /// <returns>False if there is a gap before these changes.</returns>
    private bool Apply(byte[] json)
    {
        using var document = JsonDocument.Parse(json);
        var (changes, now) = (document.RootElement, Clock.Now);
        if (changes.GetProperty("from").GetString() != _position)
            return false;
        foreach (var edit in changes.GetProperty("edits").EnumerateArray())
            if (_edits.Add(edit.GetProperty("id").GetString()!) && edit.GetProperty("edit").GetProperty("op").ValueEquals("pen"))
                arrived(edit.GetProperty("edit").GetProperty("key").GetString()!, now);
        foreach (var value in changes.GetProperty("pixels").GetBytesFromBase64().Chunk(3).Select(b => (b[0] << 16) | (b[1] << 8) | b[2]))
        {
            var (pixel, shift) = (value >> 4, (value & 16) == 0 ? 4 : 0);
            _colors[pixel / 2] = (byte)((_colors[pixel / 2] & ~(15 << shift)) | ((value & 15) << shift));
            arrived($"{pixel}", now);
        }
        _position = changes.GetProperty("position").GetString()!;
        return true;
    }
}
