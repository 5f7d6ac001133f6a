using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Files;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>A topic or gallery in which somebody used a file (<see cref="FilePlaceReader"/>).</summary>
/// <param name="Topic">The empty id for a new file. Earlier releases show a file without this row to everybody.</param>
public sealed record NewFileUse(Guid Id, Guid File, Guid Topic, Guid Author) : NewRow(Id)
{
    /// <summary>The maximum number of files of a text whose use is recorded. <see cref="FileMentions"/> finds others.</summary>
    public const int MaxFiles = 200;

    private static readonly (string, string[]) TheShape = ("file_use", ["file_id", "topic_id", "author_id"]);

    public override (string, string[]) Shape => TheShape;

    public override object?[] Values => [Uuid7.ToBytes(File), Uuid7.ToBytes(Topic), Uuid7.ToBytes(Author)];

    /// <summary>The rows for the files in a text.</summary>
    public static IEnumerable<NewRow> In(string text, Guid topic, Guid author, Func<Guid> next) =>
        FileAddress.In(text, MaxFiles).Select(file => new NewFileUse(next(), file, topic, author));
}
