namespace Connect.Node.Mail;

/// <summary>Separates what a person wrote from the email that they answer, and from their signature.</summary>
/// <param name="subject">The subject without prefixes.</param>
/// <param name="isAnswer">False for a new or forwarded email, whose quotes are part of what the person wants to show.</param>
/// <param name="logos">The marks of pictures that are small enough to be a logo.</param>
internal sealed class OwnText(string subject, bool isAnswer, IReadOnlySet<string> logos)
{
    /// <summary>The length of the quote above an answer, in characters: about five lines.</summary>
    private const int MaxQuote = 400;

    private enum Kind
    {
        Written,

        /// <summary>Lines with quote marks that can be the person's own.</summary>
        Quote,

        /// <summary>A part of the email that is answered.</summary>
        Answered,
        Forwarded,

        /// <summary>What follows a quote without marks. Mostly a company has added it, but it can be from a private email.</summary>
        Appended,
    }

    /// <returns>What the person wrote, what looks like their signature, and what is <see cref="Kind.Appended"/>.</returns>
    public (string Text, string Signature, string Appended) Of(string text)
    {
        var all = Passages(isAnswer ? JoinedLines.Split(text, subject) : ReplyLine.In(text));
        var appended = all.Where(p => p.Kind == Kind.Appended).Select(p => Signature.WordsOf(p.Lines, logos));
        var parts = all.FindAll(p => p.Kind != Kind.Appended).ConvertAll(Split);
        var passages = parts.ConvertAll(part => part.Own).FindAll(p => p.Kind == Kind.Answered || p.Lines.Exists(line => !line.IsBlank));
        var quotes = passages.Count(p => p.Kind == Kind.Answered);
        return (
            Joined(passages.Select((_, i) => Kept(passages, i, quotes))),
            Joined(parts.Select(part => part.Signature)),
            Joined(appended)
        );
    }

    private static string Joined(IEnumerable<List<ReplyLine>> passages)
    {
        var kept = passages.Select(ReplyLine.Trimmed).Where(lines => lines.Count > 0);
        var text = string.Join("\n\n", kept.Select(lines => string.Join('\n', lines.Select(line => line.Source))));
        return text.Replace(Signature.Start, "", StringComparison.Ordinal).Replace(Signature.End, "", StringComparison.Ordinal);
    }

    /// <summary>The end of a quote, which the text below it answers; nothing if the person has not chosen that place.</summary>
    private static List<ReplyLine> Excerpt(List<ReplyLine> quote, bool isOnlyQuote)
    {
        var lines = ReplyLine.Trimmed(quote.FindAll(line => !IsMark(line.Text)));
        var start = lines.FindLastIndex(line => line.IsBlank) + 1;
        if (lines.Count == 0 || lines.Exists(BoardFooter.IsPart) || (isOnlyQuote && start > 0))
            return [];
        var (first, length) = (lines.Count - 1, lines[^1].Text.Length);
        while (first > start && length + lines[first - 1].Text.Length <= MaxQuote)
            length += lines[--first].Text.Length;
        if (length <= MaxQuote)
            return lines[first..];
        var text = lines[^1].Text[^MaxQuote..];
        return ReplyLine.In($"> …{text[Math.Max(0, text.IndexOf(' ', StringComparison.Ordinal))..]}");
    }

    private static bool IsMark(string text) =>
        text is Signature.Start or Signature.End || text.Contains(MailContent.MarkStart, StringComparison.Ordinal);

    private (Passage Own, List<ReplyLine> Signature) Split(Passage passage)
    {
        if (passage.Kind != Kind.Written)
            return (passage, []);
        var (own, signature) = Signature.Split(passage.Lines, logos);
        return (passage with { Lines = own }, signature);
    }

    private List<ReplyLine> Kept(List<Passage> passages, int index, int quotes)
    {
        var (kind, lines) = passages[index];
        var isLast = index == passages.Count - 1;
        var isIntroduced = index > 0 && passages[index - 1].Lines.FindLast(line => !line.IsBlank) is { Text: [.., ':'] };
        return kind switch
        {
            Kind.Answered => isLast || passages[index + 1].Kind == Kind.Answered ? [] : Excerpt(lines, quotes == 1),
            Kind.Quote when isAnswer && isLast && !isIntroduced => [],
            Kind.Written => lines,
            _ => BoardFooter.Without(lines),
        };
    }

    private List<Passage> Passages(List<ReplyLine> lines)
    {
        var starts = QuoteStart.In(lines, subject);
        var passages = new List<Passage>();
        var hasStarted = false;
        for (var i = 0; i < lines.Count; )
        {
            var start = starts.GetValueOrDefault(i);
            if (isAnswer && start is { HasMarks: false })
            {
                // Such a quote has no visible end, unless it is the board's. Companies add text there, so it counts only if it is all.
                var footer = lines.FindLastIndex(BoardFooter.HasLink);
                Add(Kind.Answered, [ReplyLine.Blank]);
                var hasText = passages.Exists(p => Signature.Split(p.Lines, logos).Own.Count > 0);
                if (footer > i)
                    Add(hasText ? Kind.Appended : Kind.Written, lines[BoardFooter.End(lines, footer)..]);
                break;
            }
            if (isAnswer && start is not null)
            {
                hasStarted = true;
                i = start.End;
                continue;
            }
            if (start is not null || (!hasStarted && QuotedHeaders.IsForwardTitle(lines[i])))
            {
                // In a reply, the email that is answered follows the forwarded one.
                var next = starts.Values.Where(s => isAnswer && s.Start > i && s.HasMarks && lines[s.Start].Depth == 0).MaxBy(s => s.Start);
                Add(Kind.Forwarded, lines[i..(next?.Start ?? lines.Count)]);
                i = next?.Start ?? lines.Count;
                continue;
            }
            if (lines[i].Depth == 0)
            {
                Add(lines[i].IsBlank && passages.Count > 0 ? passages[^1].Kind : Kind.Written, [lines[i++]]);
                continue;
            }
            var quote = lines[i..(lines.FindIndex(i, line => line.Depth == 0) is >= 0 and var end ? end : lines.Count)];
            Add(hasStarted || (isAnswer && quote.Exists(BoardFooter.HasLink)) ? Kind.Answered : Kind.Quote, quote);
            i += quote.Count;
        }
        return passages;

        void Add(Kind kind, List<ReplyLine> more)
        {
            if (passages.Count > 0 && passages[^1].Kind == kind)
                passages[^1].Lines.AddRange(more);
            else
                passages.Add(new(kind, more));
        }
    }

    private sealed record Passage(Kind Kind, List<ReplyLine> Lines);
}
