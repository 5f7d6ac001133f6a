using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Access;

namespace Connect.BoardWeb.Forum.Moves;

/// <summary>The readers that a move, or a restriction of a topic or channel, has left to its posts. It is in the id of the row
/// (<see cref="IdMarks"/>). Rows of earlier releases have none.</summary>
/// <param name="AddsReaders">The target of a move had readers that its source did not have.</param>
public readonly record struct ReadersMark(Audience Readers, bool AddsReaders = false)
{
    /// <summary>Stored ids have these numbers, and those of <see cref="Audience"/> in the bits below.</summary>
    private const int Adds = 4,
        End = 8;

    public static ReadersMark? Of(Guid id) => IdMarks.Of(id) is { } mark and < End ? new((Audience)(mark % Adds), mark >= Adds) : null;

    public Guid On(Guid id) => IdMarks.With(id, (byte)((int)Readers + (AddsReaders ? Adds : 0)));
}
