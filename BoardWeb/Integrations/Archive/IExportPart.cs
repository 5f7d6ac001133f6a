using System.Data.Common;
using Connect.BoardWeb.Data.Writes;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>Computes further rows for the export of the whole board, such as totals of rows that no export may contain. An import reads
/// them like stored rows. A feature registers it as a service.</summary>
public interface IExportPart
{
    /// <summary>A page of rows, and the cursor of the next page; null at the end.</summary>
    /// <param name="after">The cursor; the empty id for the first page.</param>
    /// <param name="lacking">Takes the ids of things that the export has only in part, each with the field of its last line that lists
    /// them.</param>
    (IReadOnlyList<NewRow> Rows, Guid? Next) Read(DbConnection connection, Guid after, ISet<(string Field, Guid Id)> lacking);
}
