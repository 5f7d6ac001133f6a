using System.Buffers.Text;
using System.Text;

namespace Connect.LoadTests.OtherSystems.Comparison;

/// <summary>Sends posts to the API of one board, each with an <c>Idempotency-Key</c>.</summary>
internal sealed class PostConnection(Uri board, string token, Guid topic) : WriteConnection(board.Host, board.Port)
{
    private const string Json = $$"""{"body":"{{LightClient.Body}}"}""";

    private readonly string _head =
        $"POST /api/v1/topics/{topic}/posts HTTP/1.1\r\nHost: {board.Authority}\r\nAuthorization: Bearer {token}\r\n"
        + $"Content-Type: application/json\r\nContent-Length: {Json.Length}\r\nIdempotency-Key: {Guid.NewGuid():N}-";

    private int _sent;

    private static ReadOnlySpan<byte> EmptyLine => "\r\n\r\n"u8;

    protected override byte[] NextRequest() => Encoding.ASCII.GetBytes($"{_head}{++_sent}\r\n\r\n{Json}");

    protected override bool TryRead(ReadOnlySpan<byte> answer, out Guid? id)
    {
        id = null;
        var headEnd = answer.IndexOf(EmptyLine);
        if (headEnd < 0)
            return false;
        var body = answer[(headEnd + EmptyLine.Length)..];
        var hasLength = Utf8Parser.TryParse(After(answer[..headEnd], "\r\nContent-Length: "u8), out int length, out _);
        if (hasLength ? body.Length < length : !answer.EndsWith("\r\n0\r\n\r\n"u8))
            return false;
        if (answer.StartsWith("HTTP/1.1 201"u8) && Utf8Parser.TryParse(After(body, "\"id\":\""u8), out Guid made, out _))
            id = made;
        return true;
    }

    private static ReadOnlySpan<byte> After(ReadOnlySpan<byte> text, ReadOnlySpan<byte> mark) =>
        text.IndexOf(mark) is >= 0 and var at ? text[(at + mark.Length)..] : [];
}
