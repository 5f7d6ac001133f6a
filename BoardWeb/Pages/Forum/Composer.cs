namespace Connect.BoardWeb.Pages.Forum;

/// <summary>The field for a text, with its tools, files and preview: <c>Pages/Shared/_Composer.cshtml</c>.</summary>
/// <param name="Place">Identifies the draft of this text.</param>
/// <param name="Id">The id of the field, unique on the page.</param>
/// <param name="Label">The label of the field.</param>
/// <param name="Rows">The height of the field in lines.</param>
/// <param name="Body">The text in the field.</param>
/// <param name="IsTyped">The text is what the user has just sent or added. It replaces the saved draft.</param>
/// <param name="Kept">The saved draft, which may be empty; null if there is none.</param>
/// <param name="Preview">The text as HTML; null if the user did not ask for it.</param>
public sealed record Composer(
    FormPlace Place,
    string Id,
    string Label,
    int Rows,
    string? Body,
    bool IsTyped,
    FormText? Kept,
    string? Preview
);
