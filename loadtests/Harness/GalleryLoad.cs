using System.Net;
using System.Text;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;
using Connect.Node.Files;

namespace Connect.LoadTests.Harness;

/// <summary>Uploads and reads the pictures of a gallery through the load balancer, with the calls of gallery clients.</summary>
public sealed class GalleryLoad : IDisposable
{
    /// <summary>A picture of random pixels with this side has 48 KiB.</summary>
    private const int Side = 128;

    private readonly HttpClient _http;
    private readonly List<byte[]> _answers = [];

    public GalleryLoad(RingUnderTest ring)
    {
        _http = PlainHttp.Connect(TimeSpan.FromSeconds(30), ring.BoardUrl);
        _http.DefaultRequestHeaders.Authorization = new("Bearer", ring.BoardToken);
    }

    /// <exception cref="MeasurementException">The board refused a picture.</exception>
    public async Task UploadAsync(int pictures, CancellationToken cancel)
    {
        for (var number = _answers.Count; number < pictures; number++)
        {
            var pixels = new byte[Side * Side * 3];
            new Random(number).NextBytes(pixels);
            var png = PngFile.Of(pixels, Side, Side);
            using var form = new MultipartFormDataContent
            {
                { new StringContent($"p{number}"), "key" },
                { new ByteArrayContent(png), "file", $"p{number}.png" },
            };
            using var answer = await _http.PostAsync("/api/upload", form, cancel);
            if (!answer.IsSuccessStatusCode)
                throw new MeasurementException($"A picture was refused: {await answer.Content.ReadAsStringAsync(cancel)}");
            _answers.Add(Encoding.ASCII.GetBytes($$"""{"success":"true","content":"{{Convert.ToBase64String(png)}}"}"""));
        }
    }

    /// <summary>Reads one of the first pictures at random, and compares it with what was uploaded.</summary>
    public async Task<Response> ReadAsync(int pictures)
    {
        var number = Random.Shared.Next(pictures);
        using var answer = await _http.PostAsync($"/api/key/p{number}", null);
        if (answer.StatusCode != HttpStatusCode.OK)
            return Response.Fail($"{(int)answer.StatusCode}");
        return (await answer.Content.ReadAsByteArrayAsync()).AsSpan().SequenceEqual(_answers[number])
            ? Response.Ok()
            : Response.Wrong("another picture");
    }

    public void Dispose() => _http.Dispose();
}
