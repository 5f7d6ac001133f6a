using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text.Json;
using Connect.LoadTests.Ring;
using Connect.Node;
using Connect.Node.Files;

namespace Connect.LoadTests.Operations.Files;

/// <summary>Sends files to a board through its load balancer, and gets them back.</summary>
public sealed class BoardFiles(RingUnderTest ring) : IDisposable
{
    /// <summary>Every piece has these bytes: sound that cannot be compressed.</summary>
    public static readonly byte[] Piece = [.. "OggS\0"u8, .. RandomNumberGenerator.GetBytes(Bucket.PieceBytes - 5)];

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }.WrapSocketErrors())
    {
        BaseAddress = new(ring.BoardUrl),
        DefaultRequestHeaders = { Authorization = new("Bearer", ring.BoardToken) },
    };

    /// <returns>The address of the new file.</returns>
    /// <exception cref="MeasurementException">The board refused a request.</exception>
    public async Task<Uri> UploadAsync(long size, CancellationToken cancel)
    {
        var (next, ticket) = ($"/api/v1/uploads?name={Guid.NewGuid():N}.ogg&size={size}", (string?)null);
        for (var length = 0; ; next = "/api/v1/uploads/piece")
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, next) { Content = new ByteArrayContent(Piece, 0, length) };
            request.Headers.Add("Upload-Ticket", ticket);
            using var answer = await _http.SendAsync(request, cancel);
            if (answer.StatusCode == HttpStatusCode.Created)
                return answer.Headers.Location!;
            if (answer.StatusCode != HttpStatusCode.OK)
                throw new MeasurementException($"{next} answered {answer.StatusCode}: {await answer.Content.ReadAsStringAsync(cancel)}");
            var piece = await answer.Content.ReadFromJsonAsync<JsonElement>(cancel);
            (ticket, length) = (piece.GetProperty("ticket").GetString(), piece.GetProperty("length").GetInt32());
        }
    }

    /// <returns>The number of bytes.</returns>
    public async Task<long> DownloadAsync(Uri address, CancellationToken cancel)
    {
        await using var body = await _http.GetStreamAsync(address, cancel);
        var (buffer, size) = (new byte[256 << 10], 0L);
        while (await body.ReadAsync(buffer, cancel) is > 0 and var read)
            size += read;
        return size;
    }

    public void Dispose() => _http.Dispose();
}
