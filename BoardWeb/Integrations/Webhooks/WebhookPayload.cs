using System.Text.Encodings.Web;
using System.Text.Json;

namespace Connect.BoardWeb.Integrations.Webhooks;

/// <summary>An event, for programs and for chats.</summary>
/// <param name="Message">Null if chats do not get it. Unlike a program, a chat cannot leave out what is hidden or deleted.</param>
public sealed record WebhookPayload(string Type, DateTimeOffset At, object Data, ChatMessage? Message)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>The empty id for tests and alerts.</summary>
    public Guid Topic { get; init; }

    /// <summary>The body of the request in a <see cref="WebhookFormat"/>.</summary>
    public byte[] In(string format) =>
        JsonSerializer.SerializeToUtf8Bytes(
            Message?.In(format)
                ?? new
                {
                    Type,
                    timestamp = At.UtcDateTime,
                    Data,
                },
            Json
        );
}
