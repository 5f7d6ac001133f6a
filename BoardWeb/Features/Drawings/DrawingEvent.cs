using System.Text;
using System.Text.Json;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>A server-sent event of a drawing. It is encoded once for many pages.</summary>
public sealed class DrawingEvent
{
    /// <summary>Pages ask for larger changes themselves, because that response is compressed and counts for their share. 256 KiB.</summary>
    private const int MaxBytes = 256 << 10;

    private DrawingEvent(string name, string data) => Bytes = Encoding.UTF8.GetBytes($"event: {name}\ndata: {data}\n\n");

    public byte[] Bytes { get; }

    /// <summary>The stream ends after it.</summary>
    public bool IsLast { get; private init; }

    /// <summary>It says who has the topic open.</summary>
    public bool NamesReaders { get; private init; }

    /// <summary>As in <see cref="DrawingChanges"/>.</summary>
    public Guid Oldest { get; private set; } = Guid.AllBitsSet;

    /// <summary>For changes: the event for a page that must ask for them itself.</summary>
    public DrawingEvent? Behind { get; private set; }

    public static DrawingEvent Ping() => new("ping", "still here");

    /// <summary>The reader cannot see the topic any more.</summary>
    public static DrawingEvent Hidden() => new("reload", "hidden");

    /// <summary>A repair or an erasure has replaced or removed edits that the page has.</summary>
    public static DrawingEvent Replaced() => new("reload", "replaced") { IsLast = true };

    public static DrawingEvent Of(string name, object data) => new(name, JsonSerializer.Serialize(data, JsonSerializerOptions.Web));

    public static DrawingEvent OfCursors(object cursors) =>
        new("cursors", JsonSerializer.Serialize(cursors, JsonSerializerOptions.Web)) { NamesReaders = true };

    /// <summary><c>changes</c>, or <c>behind</c> if they are too large.</summary>
    public static DrawingEvent Of(DrawingChanges changes)
    {
        var behind = new DrawingEvent("behind", changes.Position);
        if (
            changes.Pixels.Length + changes.Edits.Sum(saved => 100 + (saved.Edit.Points?.Length ?? 0)) > MaxBytes
            || Of("changes", changes) is not { Bytes.Length: <= MaxBytes } whole
        )
            return behind;
        (whole.Oldest, whole.Behind) = (changes.Oldest, behind);
        return whole;
    }
}
