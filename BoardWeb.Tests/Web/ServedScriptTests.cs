using System.IO.Compression;
using System.Security.Cryptography;
using Connect.BoardWeb.Tests.Stage;
using Microsoft.AspNetCore.WebUtilities;
using Xunit;

namespace Connect.BoardWeb.Tests.Web;

[Trait("Run", "slow")]
public sealed class ServedScriptTests(MariaDbStage ring)
{
    [Fact]
    public async Task Each_script_is_still_valid_without_its_comments()
    {
        using var http = ring.A.Client(decompresses: false);
        http.DefaultRequestHeaders.Add("Accept-Encoding", "br");
        var files = ring.A.App.Environment.WebRootFileProvider.GetDirectoryContents("/js").ToList();
        Assert.Contains(files, file => file.Name == "gallery.js");
        foreach (var file in files.Where(file => file.Name.EndsWith(".js", StringComparison.Ordinal)))
        {
            var version = WebEncoders.Base64UrlEncode(SHA256.HashData(await File.ReadAllBytesAsync(file.PhysicalPath!)));
            await using var packed = await http.GetStreamAsync($"/js/{file.Name}?v={version}");
            using var script = new StreamReader(new BrotliStream(packed, CompressionMode.Decompress));
            Assert.NotEmpty(new Acornima.Parser().ParseModule(await script.ReadToEndAsync(), file.Name).Body);
        }
    }
}
