namespace Connect.BoardWeb.Web;

/// <summary>Marks requests that change a drawing or a document, or move a cursor. They are small and frequent, so they have rate limits of
/// their own.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class FrequentWritesAttribute : Attribute;
