namespace Connect.Node.Tables;

/// <summary>How the rows of a table appear in exports. <see cref="Table.Place"/> and <see cref="Table.Owner"/> say in which.</summary>
/// <param name="Type">The <c>type</c> of its objects in JSON. Stored exports have it, so it never changes.</param>
public sealed record Export(string Type)
{
    /// <summary>An SQL condition for the rows <c>x</c> that are exported.</summary>
    public string Where { get; init; } = "TRUE";

    /// <summary>A further condition in a person's own export.</summary>
    public string WhereOwn { get; init; } = "TRUE";

    /// <summary>Erased rows are left out, instead of being exported without their content.</summary>
    public bool OmitsErased { get; init; }
}
