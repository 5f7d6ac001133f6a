using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Files;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>A topic or gallery in which somebody used a file (<see cref="FilePlaceReader"/>).</summary>
/// <param name="Topic">The empty id for a new file. A file without this row counts as one of an earlier release.</param>
public sealed record NewFileUse(Guid Id, Guid File, Guid Topic, Guid Author) : NewRow(Id, CoreTables.FileUse, [File, Topic, Author])
{
    /// <summary>The maximum number of files of a text whose use is recorded. <see cref="FileMentions"/> finds others.</summary>
    public const int MaxFiles = 200;

    /// <summary>An SQL condition: the row comes from <see cref="OfUpload"/>.</summary>
    internal const string IsOfUpload = "RIGHT(id, 6) = RIGHT(file_id, 6)";

    /// <summary>The same, and its release tells <see cref="TokenUploads"/> from others. Earlier ones copied only six bytes.</summary>
    internal const string IsOfKnownUploader = "RIGHT(id, 8) = RIGHT(file_id, 8)";

    /// <summary>The row for a new file. Its id ends like that of the file, which tells it from the rows of releases that showed an unused
    /// file to everybody.</summary>
    public static NewFileUse OfUpload(Guid id, Guid file, Guid author) =>
        new(Uuid7.FromBytes([.. Uuid7.ToBytes(id)[..^8], .. Uuid7.ToBytes(file)[^8..]]), file, Guid.Empty, author);

    /// <summary>The rows for the files in a text.</summary>
    public static IEnumerable<NewRow> In(string text, Guid topic, Guid author, Func<Guid> next) =>
        FileAddress.In(text, MaxFiles).Select(file => new NewFileUse(next(), file, topic, author));
}
