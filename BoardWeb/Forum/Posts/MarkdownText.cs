using System.Text.Encodings.Web;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Languages;
using Connect.Node.Files;
using Markdig;
using Markdig.Extensions.EmphasisExtras;
using Markdig.Extensions.Tables;
using Markdig.Parsers;
using Markdig.Parsers.Inlines;
using Markdig.Renderers.Html;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>
/// Converts Markdown to safe HTML. HTML in the text is escaped. Links can lead only to the addresses that <see cref="LinkAddress"/> allows;
/// others are shown as they were written. Images from other sites are shown as links, so that those sites do not learn who reads a post.
/// </summary>
public sealed partial class MarkdownText
{
    /// <summary>The maximum size of all cached texts. They never become invalid, because a text never changes. 32 MiB.</summary>
    private const int MaxCachedBytes = 32 << 20;

    /// <summary>The size of a cached text without its characters.</summary>
    private const int EntryBytes = 150;

    /// <summary>The maximum depth of nested elements. Deeper texts are shown as plain text.</summary>
    private const int MaxDepth = 32;

    /// <summary>
    /// The maximum number of Markdown delimiters, because the parser's time can grow with their square. Texts with more are shown as plain
    /// text.
    /// </summary>
    private const int MaxDelimiters = 4000;

    /// <summary>
    /// The HTML of a text can have <see cref="HtmlAllowance"/> characters, and this many for each character of the text. Otherwise the text
    /// is shown as plain text. Links that repeat one long address could make megabytes.
    /// </summary>
    public const int MaxHtmlPerCharacter = 16;

    public const int HtmlAllowance = 8192;

    /// <summary>The maximum number of table cells for each character. The parser fills each row to the length of the longest.</summary>
    private const int MaxCellsPerCharacter = 2;

    /// <summary>The maximum number of images and players in a text. Further ones are shown as links.</summary>
    public const int MaxPictures = 20;

    /// <summary>If one side of a picture is longer than the other by this factor, readers scroll it in a frame.</summary>
    private const int LongPicture = 4;

    /// <summary>The frame for the picture of a drawing, whose own size changes.</summary>
    private static readonly (int, int) DrawingSize = (800, 500);

    /// <summary>The parser for bare links stops at every h, m and w. So texts without an address get a pipeline without it.</summary>
    private static readonly MarkdownPipeline Pipeline = Build(findsLinks: true),
        WithoutBareLinks = Build(findsLinks: false);
    private static readonly Lazy<MarkdownPipeline> WithFormulas = new(() => Build(findsLinks: true, findsFormulas: true));
    private readonly Cache<Guid, (int Hash, string Html)> _rendered = new(MaxCachedBytes)
    {
        SizeOf = text => EntryBytes + (sizeof(char) * text.Html.Length),
    };

    /// <summary>Renders the text of a post, with a cache.</summary>
    /// <param name="id">The id of the post, or of the edit that contains the text.</param>
    /// <param name="people">The mentioned accounts.</param>
    /// <param name="formulas">The board has formulas. They become code with their source, which pages then set.</param>
    /// <param name="repository">For <see cref="IssueLinks"/>.</param>
    public string ToHtml(
        Guid id,
        string body,
        IReadOnlyDictionary<string, Guid>? people = null,
        bool formulas = false,
        Repository? repository = null
    )
    {
        var hash = HashCode.Combine(body, HashOf(people), formulas, repository); // a repair can replace the text or bring its mentions
        if (_rendered.TryGet(id, out var known) && known.Hash == hash)
            return known.Html;
        var html = Render(id, body, people, formulas, repository);
        _rendered.Put(id, (hash, html));
        return html;
    }

    /// <summary>A number that changes with the mentioned accounts.</summary>
    private static int HashOf(IReadOnlyDictionary<string, Guid>? people) =>
        people?.Aggregate(0, (hash, person) => hash ^ HashCode.Combine(person.Key, person.Value)) ?? 0;

    /// <summary>Removes an erased text from the cache.</summary>
    public void Forget(Guid id) => _rendered.Remove(id);

    /// <summary>Renders a text without the cache, for example a preview.</summary>
    /// <param name="people">The mentioned accounts by <see cref="Mentions.KeyOf"/>. Other mentions stay plain text.</param>
    public static string ToHtml(
        string body,
        IReadOnlyDictionary<string, Guid>? people = null,
        bool formulas = false,
        Repository? repository = null
    ) => Render(Guid.Empty, body, people, formulas, repository);

    /// <param name="id">Makes the ids of footnotes unique on a page.</param>
    internal static string Render(Guid id, string body, IReadOnlyDictionary<string, Guid>? people, bool formulas, Repository? repository) =>
        IssueLinks.AddTo(RenderMarkdown(id, body, people, formulas), repository);

    private static string RenderMarkdown(Guid id, string body, IReadOnlyDictionary<string, Guid>? people, bool formulas)
    {
        if (!(formulas && body.Contains('$')) && SimpleMarkdown.ToHtml(body) is { } simple)
            return simple;
        if (IsTooComplex(body))
            return PlainText(body);
        try
        {
            var document = Parse(body, formulas);
            var maxLength = HtmlAllowance + (MaxHtmlPerCharacter * body.Length);
            if (!Spoilers.MayBeIn(body) && !TextDirection.CanBeRightToLeft(body) && document.Descendants().All(IsFinal))
                return HtmlOf(document, body, maxLength);
            if (document.Descendants<LinkInline>().Sum(l => (long)(l.Url?.Length ?? 0)) > maxLength)
                return PlainText(body);
            if (body.Contains("&#", StringComparison.Ordinal))
                KeptSpaces.Show(document);
            if (Spoilers.MayBeIn(body))
                Spoilers.CoverIn(document);
            if (body.Contains("/f/", StringComparison.Ordinal))
                ShownFiles.MakeCards(document);
            var pictures = 0;
            foreach (var link in document.Descendants<LinkInline>().Where(l => !l.IsAutoLink).ToList())
                Sanitize(link, ref pictures);
            // An address in the text of another link is no link of its own.
            foreach (var link in document.Descendants<LinkInline>().Where(l => l.IsAutoLink).ToList())
                if (IsInLink(link))
                    ShowText(link);
                else
                    AddRel(link);
            foreach (var link in document.Descendants<AutolinkInline>().ToList())
                if (IsInLink(link))
                    link.ReplaceBy(new LiteralInline(link.Url));
                else
                    AddRel(link);
            if (pictures > 1)
                ShownFiles.MakeGrids(document);
            ShowUnusedDefinitions(document);
            Footnotes.Show(document, id);
            foreach (var table in document.Descendants<Table>())
                Sanitize(table);
            foreach (var list in document.Descendants<ListBlock>())
                MakeRoomForNumbers(list);
            foreach (var heading in document.Descendants<HeadingBlock>())
                heading.Level = Math.Min(6, heading.Level + 2);
            var active = ActiveMentions(document);
            foreach (var mention in document.Descendants<MentionInline>().ToList())
                Show(mention, active.Contains(mention) ? people : null);
            if (TextDirection.CanBeRightToLeft(body))
                foreach (var block in document.Where(b => b is not CodeBlock))
                    block.GetAttributes().AddPropertyIfNotExist("dir", "auto");
            return HtmlOf(document, body, maxLength);
        }
        catch (Exception)
        {
            // The library throws on some texts, for example if they are nested too deeply. The page must still work.
            return PlainText(body);
        }
    }

    /// <summary>True if nothing in <see cref="RenderMarkdown"/> changes this element. Each step there walks the whole text.</summary>
    private static bool IsFinal(MarkdownObject element) =>
        element is ParagraphBlock or QuoteBlock or ListBlock { IsOrdered: false } or ListItemBlock or LineBreakInline or CodeInline
        || element.GetType() == typeof(LiteralInline)
        || element.GetType() == typeof(EmphasisInline);

    private static string HtmlOf(MarkdownDocument document, string body, int maxLength) =>
        WithTabStops(document.ToHtml(Pipeline)) is var html && html.Length <= maxLength ? html : PlainText(body);

    /// <summary>
    /// The keys (<see cref="Mentions.KeyOf"/>) of all people mentioned in a text, without duplicates.
    /// </summary>
    /// <param name="formulas">Leaves out those in formulas. It never adds one, so limits can be checked without it.</param>
    public static IReadOnlyList<string> MentionsIn(string body, bool formulas = false) =>
        formulas && body.Contains('$')
            ? [.. KeysIn(body, formulas: false).Intersect(KeysIn(body, formulas))]
            : KeysIn(body, formulas: false);

    private static List<string> KeysIn(string body, bool formulas)
    {
        if (!Mentions.MayBeIn(body) || IsTooComplex(body))
            return [];
        try
        {
            var document = Parse(body, formulas);
            var active = ActiveMentions(document);
            return [.. document.Descendants<MentionInline>().Where(active.Contains).Select(m => m.Key).Distinct()];
        }
        catch (Exception)
        {
            return [];
        }
    }

    /// <summary>The mentions that count. Those in quotes and links do not.</summary>
    private static HashSet<MentionInline> ActiveMentions(MarkdownDocument document)
    {
        var active = document.Descendants<MentionInline>().ToHashSet();
        if (active.Count == 0)
            return active;
        foreach (var quote in document.Descendants<QuoteBlock>())
            active.ExceptWith(quote.Descendants<MentionInline>());
        foreach (var link in document.Descendants<LinkInline>())
            active.ExceptWith(link.Descendants<MentionInline>());
        return active;
    }

    /// <summary>Shows a mention as a link, or as text if nobody has the name.</summary>
    private static void Show(MentionInline mention, IReadOnlyDictionary<string, Guid>? people)
    {
        if (people is null || Mentions.LinkOf(mention.Key, people) is not var (name, address))
        {
            mention.ReplaceBy(new LiteralInline(mention.Unlinked));
            return;
        }
        var link = new LinkInline(address, "");
        link.GetAttributes().AddClass("mention");
        link.AppendChild(new LiteralInline(mention.Shown[..(name.Length + 1)]));
        mention.ReplaceBy(link);
        if (name.Length < mention.Key.Length)
            link.InsertAfter(new LiteralInline(mention.Shown[(name.Length + 1)..]));
    }

    internal static MarkdownDocument Parse(string body, bool formulas = false)
    {
        var text = WithoutColors(body);
        if (!formulas || !Formulas.MayBeIn(text))
            return Markdown.Parse(text, BareAddress.MayBeIn(text) ? Pipeline : WithoutBareLinks);
        var document = Markdown.Parse(text, WithFormulas.Value);
        FormulaBlockParser.MarkFences(document);
        return document;
    }

    internal static string WithoutColors(string body) => TerminalSequence().Replace(body, "");

    /// <summary>Parsing this text could take seconds. It is shown as it was written.</summary>
    internal static bool IsTooComplex(string body) =>
        ExceedsLimits(body) && ExceedsLimits(UnindentedCode().Replace(WithoutColors(body), "$1"));

    private static bool ExceedsLimits(string body) =>
        (body.Length > MaxDelimiters && CountDelimiters(body) > MaxDelimiters)
        || MostCells(body) > MaxCellsPerCharacter * body.Length
        || DeepLine().IsMatch(body);

    /// <summary>The number of cells if all lines with a vertical bar were one table.</summary>
    private static long MostCells(string body)
    {
        var (rows, columns) = (0L, 0);
        foreach (var line in body.AsSpan().SplitAny('\r', '\n'))
            if (body.AsSpan(line).Count('|') is > 0 and var bars)
                (rows, columns) = (rows + 1, Math.Max(columns, bars));
        return rows * columns;
    }

    /// <summary>Escaped characters do not count. Imported emails can have many.</summary>
    private static int CountDelimiters(string body)
    {
        var count = 0;
        for (var i = 0; i < body.Length; i++)
            if (body[i] == '\\')
                i++;
            else if (body[i] is '[' or '*' or '_' or '`' or '>' or '<' or '!' or '|' or '~' or ':')
                count++;
        return count;
    }

    /// <summary>Wide code and tables scroll. People who use a keyboard must be able to focus them for that.</summary>
    private static string WithTabStops(string html) =>
        html.Replace("<pre", "<pre tabindex=\"0\"", StringComparison.Ordinal)
            .Replace("<table", "<table tabindex=\"0\"", StringComparison.Ordinal);

    private static MarkdownPipeline Build(bool findsLinks, bool findsFormulas = false)
    {
        var builder = new MarkdownPipelineBuilder { MaximumNestingDepth = MaxDepth };
        builder.BlockParsers.InsertBefore<ParagraphBlockParser>(new TableEndParser());
        builder.BlockParsers.InsertRange(0, [new SectionParser(), new NoteParser()]);
        builder.InlineParsers.InsertRange(0, [new SpoilerParser(), new TaskParser(), new NoteMarkParser()]);
        builder.Extensions.Add(new ElementRenderer());
        builder.InlineParsers.Add(new MentionParser());
        if (findsLinks)
            builder.InlineParsers.Add(new BareLinkParser());
        if (findsFormulas)
        {
            builder.BlockParsers.Insert(0, new FormulaBlockParser());
            builder.InlineParsers.Add(new FormulaParser());
        }
        builder.DisableHtml().InlineParsers.Replace<AutolinkInlineParser>(new AngleBracketParser());
        return builder
            .UsePipeTables()
            .UseCjkFriendlyEmphasis()
            .UseEmphasisExtras(EmphasisExtraOptions.Strikethrough)
            .UseEmojiAndSmiley(enableSmileys: false)
            .UseSoftlineBreakAsHardlineBreak()
            .Build();
    }

    private static void Sanitize(LinkInline link, ref int pictures)
    {
        link.Title = null;
        var file = link.IsImage ? FileAddress.Of(link.Url) : null;
        if (file is not null && ShownFiles.IsPlayed(file) && !IsInLink(link) && pictures++ < MaxPictures)
        {
            ShownFiles.Play(link, file, pictures);
            return;
        }
        if (file is { Size: { } size } && !ShownFiles.IsPlayed(file) && pictures++ < MaxPictures)
        {
            Show(link, file.Whole, Uri.UnescapeDataString(file.Name), size);
            return;
        }
        if (link.IsImage && DrawingAddress().Match(link.Url ?? "") is { Success: true } drawing && pictures++ < MaxPictures)
        {
            link.GetAttributes().AddClass("drawing");
            Show(link, drawing.Groups[1].Value, drawing.Groups[1].Value, DrawingSize);
            return;
        }
        if (LinkAddress.Of(link.Url) is not { } address)
        {
            ShowAsWritten(link);
            return;
        }
        if (IsInLink(link))
        {
            ShowText(link); // an image of another site in a link
            return;
        }
        link.IsImage = false;
        link.Url = address;
        if (link.FirstChild is null)
            link.AppendChild(new LiteralInline(address));
        AddRel(link);
    }

    /// <summary>Shows a link that is not allowed, or that is no link: <c>handlers[i](event)</c>.</summary>
    private static void ShowAsWritten(LinkInline link)
    {
        var end =
            link.Reference is null ? $"]({link.Url})"
            : link.IsShortcut ? "]"
            : $"][{link.Label}]";
        link.AppendChild(new LiteralInline(end));
        ShowText(link, link.IsImage ? "![" : "[");
    }

    /// <summary>Replaces a link by its text.</summary>
    private static void ShowText(ContainerInline link, string before = "")
    {
        Inline last = new LiteralInline(before);
        link.ReplaceBy(last, copyChildren: false);
        while (link.FirstChild is { } child)
        {
            child.Remove();
            last.InsertAfter(child);
            last = child;
        }
    }

    /// <summary>
    /// Shows definitions such as <c>[note]: text</c> that no link uses. Markdown hides them, but their authors often did not mean a
    /// definition.
    /// </summary>
    private static void ShowUnusedDefinitions(MarkdownDocument document)
    {
        var definitions = document.Descendants<LinkReferenceDefinition>().ToList();
        if (definitions.Count == 0)
            return;
        var used = document.Descendants<LinkInline>().Select(l => l.Reference).ToHashSet();
        var sections = document.Descendants<SectionBlock>().ToList();
        foreach (var definition in definitions.Where(d => !used.Contains(d)))
        {
            // It must not leave a spoiler.
            var around = sections.FindLast(s => s.Line < definition.Line && definition.Line <= s.LastLine) ?? (ContainerBlock)document;
            var next = around.FirstOrDefault(b => b is not LinkReferenceDefinitionGroup && b.Line >= definition.Line);
            var text = new ContainerInline().AppendChild(new LiteralInline($"[{definition.Label}]: "));
            if (LinkAddress.HasScheme(definition.Url ?? ""))
            {
                var link = new AutolinkInline(definition.Url!);
                AddRel(link);
                text.AppendChild(link);
            }
            else
            {
                text.AppendChild(new LiteralInline(definition.Url ?? ""));
            }
            if (!string.IsNullOrEmpty(definition.Title))
                text.AppendChild(new LiteralInline($" \"{definition.Title}\""));
            around.Insert(next is null ? around.Count : around.IndexOf(next), new ParagraphBlock { Inline = text, Line = definition.Line });
        }
    }

    /// <summary>
    /// Shows an image that is stored on this board, with its size, so that the page does not move while it loads. It links to the full
    /// image, unless the author already put it into a link.
    /// </summary>
    /// <param name="name">The alternative text, if the author wrote none.</param>
    private static void Show(LinkInline link, string target, string name, (int Width, int Height) size)
    {
        // The alternative text, which the link also needs.
        if (link.Descendants<LiteralInline>().All(l => l.Content.IsEmptyOrWhitespace()))
            link.AppendChild(new LiteralInline(name));
        var attributes = link.GetAttributes();
        attributes.AddProperty("width", $"{size.Width}");
        attributes.AddProperty("height", $"{size.Height}");
        attributes.AddProperty("loading", "lazy");
        attributes.AddProperty("decoding", "async");
        if (IsInLink(link))
            return;
        var whole = new LinkInline(target, "");
        AddRel(whole);
        if (Math.Max(size.Width, size.Height) > Math.Min(size.Width, size.Height) * LongPicture)
            whole.GetAttributes().AddClass(size.Width > size.Height ? "wide" : "tall");
        link.ReplaceBy(whole, copyChildren: false);
        whole.AppendChild(link);
    }

    /// <summary>The picture of a whiteboard or canvas. The group is the address of its topic.</summary>
    [GeneratedRegex(@"\A(/t/[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})/drawing/picture\z")]
    private static partial Regex DrawingAddress();

    /// <summary>The library's <c>InsertBefore</c> does not link to the earlier sibling, so searches would miss all before it.</summary>
    internal static void PutBefore(Inline place, Inline added)
    {
        if (place.PreviousSibling is { } earlier)
            earlier.InsertAfter(added);
        else
            place.InsertBefore(added);
    }

    internal static bool IsInLink(Inline inline)
    {
        for (var around = inline.Parent; around is not null; around = around.Parent)
            if (around is LinkInline)
                return true;
        return false;
    }

    /// <summary>
    /// Replaces inline styles for column alignment with classes, because the content security policy forbids inline styles.
    /// </summary>
    private static void Sanitize(Table table)
    {
        foreach (var row in table.OfType<TableRow>())
        {
            for (var i = 0; i < row.Count && i < table.ColumnDefinitions.Count; i++)
                if (table.ColumnDefinitions[i].Alignment is { } alignment and not TableColumnAlign.Left)
                    row[i].GetAttributes().AddClass(alignment == TableColumnAlign.Right ? "right" : "center");
        }
        foreach (var column in table.ColumnDefinitions)
            (column.Alignment, column.Width) = (null, 0);
    }

    /// <summary>The usual margin of a list has room for two digits. The style sheet has two wider ones.</summary>
    private static void MakeRoomForNumbers(ListBlock list)
    {
        if (list.IsOrdered && long.TryParse(list.OrderedStart, out var start) && $"{start + list.Count - 1}".Length is > 2 and var digits)
            list.GetAttributes().AddProperty("data-digits", digits <= 4 ? "4" : "10");
    }

    private static void AddRel(Inline link) => link.GetAttributes().AddPropertyIfNotExist("rel", "nofollow noopener ugc");

    /// <summary>A line with so many nested quotes and lists that it was made to slow down the parser.</summary>
    [GeneratedRegex(@"(?m)^(?:[ \t]*(?:>|(?:[-*+]|[0-9]{1,9}[.)])(?=[ \t]))){40}", RegexOptions.CultureInvariant)]
    private static partial Regex DeepLine();

    /// <summary>
    /// The text up to a fenced block (group 1), and that block, whose signs cost the parser no time. The search ends at the first fence
    /// that is indented or unusual, or at <c>$$</c>, because only the parser knows which lines are code after it.
    /// </summary>
    [GeneratedRegex(
        """
            \G (?> ((?: (?!```|~~~|\$\$) . )*) )
            (?<![^\r\n]) (`{3,9}) [^`\r\n]* [\r\n]
            (?> (?: (?!\2) . )* )
            (?<=[\r\n]) \2 (?![^\r\n])
            """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline
    )]
    private static partial Regex UnindentedCode();

    /// <summary>A control sequence of terminals, such as a color (ECMA-48, 5.4).</summary>
    [GeneratedRegex(@"\e\[[0-9;:?]*[A-Za-z]", RegexOptions.CultureInvariant)]
    private static partial Regex TerminalSequence();

    private static string PlainText(string body) =>
        $"<p class=\"as-typed\" dir=\"auto\">{HtmlEncoder.Default.Encode(WithoutColors(body))}</p>\n";
}
