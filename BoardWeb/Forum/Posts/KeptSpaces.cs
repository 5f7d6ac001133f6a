using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>
/// Shows a space or tab that is written as a character reference, and those directly after it, with their full width. Markdown and
/// browsers drop other indentations and runs of spaces. The editor writes the references for pasted text, and so do imports of emails.
/// </summary>
internal static class KeptSpaces
{
    public static void Show(MarkdownDocument document)
    {
        var references = document.Descendants<HtmlEntityInline>().Where(each => each.Original.AsSpan() is "&#32;" or "&#9;").ToList();
        foreach (var reference in references)
        {
            var spaces = reference.Transcoded.ToString();
            if (reference.NextSibling is LiteralInline next)
            {
                var text = next.Content.AsSpan();
                var count = text.Length - text.TrimStart(" \t").Length;
                spaces += text[..count].ToString();
                next.Content.Start += count;
            }
            var kept = new LiteralInline(spaces);
            reference.ReplaceBy(kept);
            MarkdownText.PutBefore(kept, new HtmlInline("<span class=\"as-typed\">"));
            kept.InsertAfter(new HtmlInline("</span>"));
        }
    }
}
