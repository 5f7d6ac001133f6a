using System.Security.Claims;
using Connect.BoardWeb.Data;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>A field for Markdown that scripts turn into the editor (docs/use/writing.md): <c>Pages/Shared/_Editor.cshtml</c>.</summary>
/// <param name="Id">The id of the field, unique on the page.</param>
/// <param name="Rows">The height of the field in lines.</param>
/// <param name="Body">The text in the field.</param>
/// <param name="Post">Null if the text is no post. Then it has no draft, files or mentions.</param>
public sealed record EditorField(string Id, int Rows, string? Body, Composer? Post = null)
{
    /// <summary>The buttons for formats, with the lines of their icons. Some show their word instead if there is room.</summary>
    public static readonly IReadOnlyList<(string Name, string? Word, string Icon)> Tools =
    [
        ("Bold", null, "M7 5h6a3.5 3.5 0 0 1 0 7H7zM7 12h7a3.5 3.5 0 0 1 0 7H7z"),
        ("Italic", null, "M10 5h8M6 19h8M14 5l-4 14"),
        ("Link", "Link", "M10 14a4 4 0 0 0 6 0l3-3a4 4 0 0 0-6-6l-1 1M14 10a4 4 0 0 0-6 0l-3 3a4 4 0 0 0 6 6l1-1"),
        ("List", "List", "M9 7h11M9 12h11M9 17h11M4.5 7h.01M4.5 12h.01M4.5 17h.01"),
        ("File", "FileWord", "M4 5h16v14H4zM4 16l5-5 4 4 3-3 4 4M15 9.5h.01"),
        ("Emoji", null, "M12 4a8 8 0 1 0 .01 0M9 10h.01M15 10h.01M9 14a3.5 3.5 0 0 0 6 0"),
        ("More", null, "M12 5v14M5 12h14"),
    ];

    /// <summary>The texts of menus and dialogs, which scripts build. Their keys begin with <c>Tool.</c></summary>
    public static readonly IReadOnlyList<string> Words = (
        "Paragraph Heading Subheading Quote CodeBlock Numbers Tasks Table Strike Code Spoiler Details Rule Link Address Apply Unlink "
        + "Description Language Summary AddRow AddColumn DeleteRow DeleteColumn DeleteTable Done Missing BadAddress NoFiles AfterUpload "
        + "Topics PasteAs AsText AsCode AsMarkdown"
    ).Split(' ');
}

/// <summary>A button of a feature in the editor of posts, registered as a service. Forms share frames, so the feature also needs a
/// <see cref="PagePart"/> of <see cref="PageSlot.Composer"/> that applies to the same people.</summary>
/// <param name="Name">Its text has the key <c>Tool.NAME</c>.</param>
/// <param name="Script">The address of a module with <c>open(button, insert)</c>. The second parameter takes Markdown.</param>
public sealed record EditorTool(string Name, string Script, Func<ClaimsPrincipal, bool> IsFor);

/// <summary>All that <c>_Tools.cshtml</c> reads.</summary>
public sealed record EditorBar(bool TakesFiles, SequenceKey<EditorTool> Further);
