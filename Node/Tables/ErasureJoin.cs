namespace Connect.Node.Tables;

/// <summary>The join between erased subjects and rows that do not name them. Indexes must serve it from both ends: daemons begin with a
/// subject, and readers with a row. It must not use the aliases <c>x</c> and <c>g</c>.</summary>
/// <param name="Subject">The column with the id of the subject.</param>
/// <param name="Key">The expression for the value of <see cref="Erasure.Column"/>.</param>
/// <param name="From">The tables.</param>
/// <param name="Where">A further condition.</param>
public sealed record ErasureJoin(string Subject, string Key, string From, string Where = "TRUE")
{
    /// <summary>Replaces <see cref="From"/> in a search by key, if servers would not find a good order for it.</summary>
    public string? FromKey { get; init; }

    /// <summary>A query for the keys of <c>@subjects</c>.</summary>
    public string Keys => $"SELECT {Key} FROM {From} WHERE {Subject} IN @subjects AND {Where}";

    /// <summary>A query for the subjects of <c>@keys</c>.</summary>
    public string Subjects => $"SELECT {Subject} FROM {FromKey ?? From} WHERE {Key} IN @keys AND {Where}";
}
