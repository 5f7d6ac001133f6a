using System.Text;
using MimeKit.Text;

namespace Connect.Node.Mail;

/// <summary>Converts HTML emails to text with paragraphs, quotes, lists, tables and the URLs of links.</summary>
internal static class HtmlText
{
    private const int MaxQuotes = 10;

    /// <param name="layout">Adds what is needed to find a person's own text; null for the text of an archive.</param>
    public static string Of(string html, HtmlLayout? layout = null)
    {
        using var reader = new StringReader(html);
        var tokens = new HtmlTokenizer(reader) { DecodeCharacterReferences = true };
        var text = new Lines();
        Table? table = null; // only the innermost one: tables around it are layout
        string? link = null;
        var (skipped, pre) = (0, 0);
        while (tokens.ReadNextToken(out var token))
        {
            if (token is HtmlTagToken tag)
            {
                if (skipped == 0 && layout?.Write(tag, text) == true)
                    continue;
                var (open, close) = (!tag.IsEndTag, tag.IsEndTag);
                switch (tag.Id)
                {
                    case HtmlTagId.Script or HtmlTagId.Style or HtmlTagId.Head or HtmlTagId.Title when !tag.IsEmptyElement:
                        skipped = Math.Max(0, skipped + (open ? 1 : -1));
                        break;
                    case HtmlTagId.Body:
                        skipped = 0; // the head element was not closed
                        break;
                    case HtmlTagId.Br:
                        text.Break();
                        break;
                    case HtmlTagId.P
                    or HtmlTagId.H1
                    or HtmlTagId.H2
                    or HtmlTagId.H3
                    or HtmlTagId.H4
                    or HtmlTagId.H5
                    or HtmlTagId.H6
                    or HtmlTagId.UL
                    or HtmlTagId.OL:
                        text.Paragraph();
                        break;
                    case HtmlTagId.Pre:
                        text.Paragraph();
                        pre = Math.Max(0, pre + (open ? 1 : -1));
                        break;
                    case HtmlTagId.LI:
                        text.NewLine();
                        if (open)
                            text.Add("- ");
                        break;
                    case HtmlTagId.Table:
                        if (close)
                            table?.End();
                        text.Paragraph();
                        table = open ? new(text) : null;
                        break;
                    case HtmlTagId.TR:
                        table?.EndRow();
                        text.NewLine();
                        break;
                    case HtmlTagId.Div or HtmlTagId.HR:
                        text.NewLine();
                        break;
                    case HtmlTagId.TD or HtmlTagId.TH when open:
                        table?.BeginCell();
                        text.AddFlowing(" ");
                        break;
                    case HtmlTagId.BlockQuote:
                        text.Quote(open ? 1 : -1);
                        break;
                    case HtmlTagId.A when open:
                        link = tag.Attributes.FirstOrDefault(a => a.Id == HtmlAttributeId.Href)?.Value;
                        break;
                    case HtmlTagId.A when link is not null:
                        if (Uri.TryCreate(link, UriKind.Absolute, out var uri) && uri.Scheme is "http" or "https" && !text.EndsWith(link))
                            text.Add($" <{uri.AbsoluteUri}>");
                        link = null;
                        break;
                }
            }
            else if (token is HtmlDataToken data && skipped == 0 && token is not HtmlScriptDataToken)
            {
                if (pre > 0)
                    text.AddLines(data.Data);
                else
                    text.AddFlowing(data.Data);
            }
        }
        return text.ToString();
    }

    /// <summary>Notes where cells begin in the text, and replaces them with a table in Markdown if they contain data.</summary>
    private sealed class Table(Lines text)
    {
        private readonly List<(int Row, int Start)> _cells = [];
        private int _row;

        public void EndRow() => _row++;

        public void BeginCell() => _cells.Add((_row, text.Length));

        public void End()
        {
            var rows = _cells
                .Select((cell, i) => (cell.Row, Text: text.Between(cell.Start, i + 1 < _cells.Count ? _cells[i + 1].Start : text.Length)))
                .GroupBy(cell => cell.Row, cell => cell.Text)
                .Select(row => row.ToList())
                .ToList();
            // Tables with one column, or with paragraphs in a cell, are layout.
            var hasColumns = rows.Exists(row => row.Count(cell => cell.Length > 0) > 1);
            if (!hasColumns || rows.Exists(row => row.Exists(cell => cell.Contains("\n\n", StringComparison.Ordinal))))
                return;
            text.RemoveFrom(_cells[0].Start);
            text.Paragraph();
            text.AddLines(string.Join('\n', PipeTable.Of(rows).Select(line => line.Replace('\n', ' '))));
        }
    }

    /// <summary>Collects text word by word. Each line gets the prefix of its quote level.</summary>
    internal sealed class Lines
    {
        private readonly StringBuilder _text = new();
        private int _quotes;
        private bool _atLineStart = true;
        private bool _space;

        public int Length => _text.Length;

        /// <summary>A part of the text, without the marks of the current quote level.</summary>
        public string Between(int start, int end)
        {
            var part = "\n" + _text.ToString(start, end - start);
            return part.Replace("\n" + new string('>', _quotes), "\n", StringComparison.Ordinal).Trim();
        }

        public void RemoveFrom(int start)
        {
            _text.Length = start;
            _atLineStart = start == 0 || _text[^1] == '\n';
        }

        public void Add(string word)
        {
            if (_atLineStart)
            {
                if (_quotes > 0)
                    _text.Append('>', _quotes).Append(' ');
                _atLineStart = word.Length == 0;
            }
            _text.Append(word);
            _space = false;
        }

        public void AddFlowing(string data)
        {
            if (_atLineStart && data.TrimStart() is { Length: > 0 } rest)
            {
                // Mail programs write an indent with no-break spaces.
                var indent = data.AsSpan(..^rest.Length).TrimStart(" \t\r\n").Length;
                if (indent > 0)
                    Add(new string(' ', indent));
                data = rest;
            }
            var words = data.Replace('\u00a0', ' ').Split([' ', '\t', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
            if (data.Length > 0 && char.IsWhiteSpace(data[0]))
                _space = true;
            foreach (var word in words)
            {
                Add(_space && !_atLineStart ? " " + word : word);
                _space = true;
            }
            _space = data.Length > 0 && char.IsWhiteSpace(data[^1]);
        }

        public void AddLines(string data)
        {
            var lines = data.ReplaceLineEndings("\n").Split('\n');
            for (var i = 0; i < lines.Length; i++)
            {
                if (i > 0)
                    Break();
                if (lines[i].Length > 0)
                    Add(lines[i]);
            }
        }

        public void NewLine()
        {
            if (!_atLineStart)
                Break();
        }

        public void Break()
        {
            if (_atLineStart && _quotes > 0)
                _text.Append('>', _quotes);
            _text.Append('\n');
            (_atLineStart, _space) = (true, false);
        }

        public void Paragraph()
        {
            NewLine();
            if (_text.Length > 1 && !(_text[^1] == '\n' && _text[^2] == '\n'))
                Break();
        }

        public void Quote(int more)
        {
            NewLine();
            _quotes = Math.Clamp(_quotes + more, 0, MaxQuotes);
            if (more < 0 && _text.Length > 0)
                Break();
        }

        public bool EndsWith(string end) => end.Length <= _text.Length && _text.ToString(_text.Length - end.Length, end.Length) == end;

        public override string ToString() => _text.ToString();
    }
}
