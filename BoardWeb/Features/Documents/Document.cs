using System.Text.Json;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Documents;

/// <summary>A revision of a document.</summary>
/// <param name="Revision">Later revisions have higher ids.</param>
/// <param name="Author">An account, or a token of the collection.</param>
/// <param name="Body">A JSON object; null if this revision deleted the document.</param>
public sealed record Document(string Key, Guid Revision, Guid Author, JsonElement? Body)
{
    public DateTimeOffset At => Uuid7.TimeOf(Revision);

    /// <summary>The body as an object; null if it does not fit the type.</summary>
    public TBody? As<TBody>()
        where TBody : class
    {
        try
        {
            return Body?.Deserialize<TBody>(DocumentRules.Json);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

/// <summary>Which documents to list. They are sorted by key.</summary>
/// <param name="After">Only keys after this one.</param>
/// <param name="Prefix">Only keys that start so.</param>
/// <param name="Field">Only documents whose field has <paramref name="Value"/>. Dots lead into nested objects.</param>
/// <param name="Value">A string, a number, <c>true</c>, <c>false</c> or <c>null</c>. Numbers match by value. An array matches if one of
/// its elements does.</param>
public sealed record DocumentQuery(int Limit, string After = "", string Prefix = "", string? Field = null, string Value = "")
{
    /// <summary>Further conditions. All must hold.</summary>
    internal IReadOnlyList<FieldCondition> Conditions { get; init; } = [];

    public bool Matches(JsonElement body) => AllConditions().All(condition => condition.Matches(body));

    internal IReadOnlyList<FieldCondition> AllConditions() =>
        Field is null ? Conditions : [FieldCondition.Equal(Field, Value), .. Conditions];
}

/// <summary>Some documents of a collection.</summary>
/// <param name="Next">The <see cref="DocumentQuery.After"/> of the next page; null at the end. A page before the end can be short or
/// empty.</param>
public sealed record DocumentPage(IReadOnlyList<Document> Items, string? Next);

/// <param name="Key">Empty to clear the collection.</param>
/// <param name="Body">Null to delete.</param>
public sealed record NewDocument(Guid Id, string Collection, string Key, Guid Author, string? Body)
    : NewRow(Id, CoreTables.Document, [Collection, Key, Author, Body]);
