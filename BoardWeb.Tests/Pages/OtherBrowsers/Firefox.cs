using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Connect.BoardWeb.Tests.Pages;

/// <summary>Debian has no geckodriver, so this speaks Marionette, whose messages are LENGTH:JSON.</summary>
/// <param name="folder">It contains the program.</param>
internal sealed class Firefox(Uri board, string folder)
    : DrivenBrowser(new(board, $"'{folder}/firefox-esr' --headless --marionette --profile \"$HOME\""))
{
    private Stream _line = Stream.Null;
    private int _calls;

    public override async Task BeginAsync()
    {
        _line = await Network.ConnectToDriverAsync();
        await ReadAsync(); // the greeting
        await CallAsync("NewSession", "", new { });
    }

    public override void Dispose()
    {
        _line.Dispose();
        base.Dispose();
    }

    protected override async Task<JsonNode?> CallAsync(string name, string path, object parameters)
    {
        var call = JsonSerializer.Serialize<object[]>([0, ++_calls, $"WebDriver:{name}", parameters]);
        await _line.WriteAsync(Encoding.ASCII.GetBytes($"{call.Length}:{call}"));
        var answer = await ReadAsync();
        return answer[2] is { } error ? throw new InvalidOperationException($"{call}: {error["message"]}") : answer[3]?["value"];
    }

    private async Task<JsonNode> ReadAsync()
    {
        var length = "";
        while (!length.EndsWith(':'))
            length += (char)(await ReadAsync(1))[0];
        return JsonNode.Parse(await ReadAsync(int.Parse(length.TrimEnd(':'), CultureInfo.InvariantCulture)))!;
    }

    private async Task<byte[]> ReadAsync(int count)
    {
        var bytes = new byte[count];
        await _line.ReadExactlyAsync(bytes).AsTask().WaitAsync(Deadline);
        return bytes;
    }
}
