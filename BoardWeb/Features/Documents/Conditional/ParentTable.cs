using Connect.BoardWeb.Data.Writes;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Documents;

/// <summary>Records which revision a conditional change has seen and replaced. Such a row has the id of the new revision. A row with an id
/// of its own says that an application has dealt with a conflict.</summary>
public static class ParentTable
{
    public static readonly Table Declaration = new()
    {
        Name = "document_parent",
        Step = 18,
        Columns = [Column.Id("parent_id").OrNull()],
        Owner = null,
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = null,
    };

    /// <param name="parent">Null if the key had no row.</param>
    public static NewRow Row(Guid id, Guid? parent) => new(id, Declaration, [parent]);
}
