using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using NetVips;
using Xunit;

namespace Connect.BoardWeb.Tests.Applications;

/// <summary>A new channel of a kind. The administrator uses one board, and a new member the other.</summary>
internal sealed record TestChannel(StageOn Stage, string Slug, Guid Id, HttpClient Admin, HttpClient Member) : IDisposable
{
    /// <summary>Text in the metadata of <see cref="Photo"/>.</summary>
    public const string Camera = "a secret camera";

    public static async Task<TestChannel> CreateAsync(StageOn stage, string kind, string? audience = null)
    {
        var (admin, slug) = (stage.Admin(stage.A), $"{kind}-{Guid.NewGuid():N}");
        var created = await JsonAsync(
            admin.PostAsJsonAsync(
                "/api/v1/channels",
                new
                {
                    slug,
                    title = "Our " + kind,
                    kind,
                    audience,
                }
            ),
            201
        );
        return new(stage, slug, (Guid)created["id"]!, admin, await MemberAsync(stage));
    }

    public static async Task<HttpClient> MemberAsync(StageOn stage) =>
        stage.B.Client(await stage.MemberAsync($"Member {PageTests.Unique()}", unlimited: true));

    /// <summary>The answer, which must have this status.</summary>
    public static async Task<JsonNode> JsonAsync(Task<HttpResponseMessage> request, int status = 200)
    {
        using var answer = await request;
        var text = await answer.Content.ReadAsStringAsync();
        Assert.True(status == (int)answer.StatusCode, $"{(int)answer.StatusCode} instead of {status}: {text}");
        return JsonNode.Parse(text)!;
    }

    /// <summary>A PNG of random pixels, with metadata.</summary>
    public static byte[] Photo(int side = 32)
    {
        var pixels = new byte[side * side * 3];
        Random.Shared.NextBytes(pixels);
        using var picture = Image.NewFromMemoryCopy<byte>(pixels, side, side, 3, Enums.BandFormat.Uchar);
        return picture.Mutate(p => p.Set(GValue.GStrType, "exif-ifd0-Model", Camera)).PngsaveBuffer();
    }

    public Task<HttpResponseMessage> UploadAsync(HttpClient who, string key, byte[] bytes) =>
        who.PostAsync(
            "/api/upload",
            new MultipartFormDataContent
            {
                { new StringContent(key), "key" },
                { new StringContent(Slug), "gallery" },
                { new ByteArrayContent(bytes), "file", "photo.png" },
            }
        );

    /// <summary>One of the calls of gallery clients that read.</summary>
    public Task<HttpResponseMessage> CallAsync(HttpClient who, string path) =>
        who.PostAsync($"/api/{path}", new FormUrlEncodedContent([new("gallery", Slug)]));

    public async Task<byte[]> ContentAsync(HttpClient who, string key) =>
        Convert.FromBase64String((string)(await JsonAsync(CallAsync(who, $"key/{Uri.EscapeDataString(key)}")))["content"]!);

    public void Dispose()
    {
        Admin.Dispose();
        Member.Dispose();
    }
}
