using System.Data.Common;
using System.Text.Json;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>Decides which rows of a table an import may write. It also lets an import write a table that no export contains. It is
/// registered as a service.</summary>
public interface IImportRule
{
    /// <summary>The <c>type</c> of the objects in JSON.</summary>
    string Type { get; }

    Table Table { get; }

    /// <summary>An object of <see cref="Type"/> with the fields that only the board can compute.</summary>
    /// <exception cref="FormatException">The object is not valid. The message is shown to the user.</exception>
    JsonElement Completed(JsonElement item) => item;

    /// <summary>The rows of <see cref="Table"/> that are not written. It is asked only if the request has new rows of that table.</summary>
    /// <param name="connection">To this node's server.</param>
    /// <param name="rows">All new rows of the request, of all tables.</param>
    IEnumerable<SkippedRow> Skip(DbConnection connection, IReadOnlyList<ImportedRow> rows);
}

/// <param name="Why">The message that refuses it; null if the board has something newer, so that it counts as known.</param>
public sealed record SkippedRow(ImportedRow Row, string? Why);
