using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Jint;
using Microsoft.AspNetCore.Mvc.ViewFeatures;

namespace Connect.BoardWeb.Forum.Code;

/// <summary>
/// Adds colors to the code blocks that name their language, and sets formulas, for pages. The limits on the size of code are the same on
/// every node, and keep usual code far from the limits on time. Those stop code that was written to be slow. Thread-safe.
/// </summary>
public sealed partial class CodeColors(TimeProvider time, IFileVersionProvider? files = null) : IDisposable
{
    /// <summary>The characters of code in one post that get colors: about 300 lines, or 0.1 s. Further blocks stay plain.</summary>
    public const int MaxCode = 12_000;

    /// <summary>The time for a line can grow with the square of its length. So a block with a longer line stays plain.</summary>
    public const int MaxLine = 1000;

    /// <summary>The time for all blocks of a post. After it, they stay plain.</summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(2);

    /// <summary>The time that posts can use at once, and in each <see cref="BudgetPeriod"/>. Each <see cref="Use"/> has its own.</summary>
    public static readonly TimeSpan Budget = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan BudgetPeriod = TimeSpan.FromSeconds(40);

    /// <summary>8 MiB: about 2,000 usual posts with code.</summary>
    private const int MaxBytes = 8 << 20;

    private static readonly string[] FormulaStyles = ["/css/temml.min.css", "/css/formulas.css"];

    /// <summary>The rendered blocks, by the digest of a post. So only the text itself finds it, and an erased one never does.</summary>
    private readonly Cache<string, RenderedBlock[]> _known = new(MaxBytes)
    {
        SizeOf = blocks => 300 + blocks.Sum(one => 60 + (16 * (one.Parts?.Capacity ?? 0)) + (2 * one.Formula.Length)),
    };
    private readonly LeakyBuckets<Use> _seconds = new(Budget.TotalSeconds, BudgetPeriod, time);
    private readonly TimeLimit _limit = new(time);
    private readonly SemaphoreSlim _turn = new(1, 1);

    /// <summary>It needs about 50 MB, so only boards with code load it.</summary>
    private PrismLexer? _lexer;

    /// <summary>Only boards with formulas load it.</summary>
    private FormulaHtml? _formulas;

    public enum Use
    {
        Posts,
        Previews,

        /// <summary>An old topic that a guest reads. So crawlers cannot take the colors from members.</summary>
        Passersby,

        /// <summary>It has no budget, because its pages stay as they are. A node runs one export at a time, and others get their turn after
        /// each post.</summary>
        Export,
    }

    /// <param name="html">A rendered post.</param>
    /// <returns>Null if the node has no time for it now. The post must then be shown without colors, and not be cached.</returns>
    public ValueTask<string?> AddToAsync(string html, CancellationToken cancel) => AddToAsync(html, Use.Posts, cancel);

    public async ValueTask<string> AddToPreviewAsync(string? html, CancellationToken cancel) =>
        await AddToAsync(html ?? "", Use.Previews, cancel) ?? html!;

    public void Dispose()
    {
        _lexer?.Dispose();
        _formulas?.Dispose();
        _turn.Dispose();
    }

    /// <inheritdoc cref="AddToAsync(string, CancellationToken)"/>
    public async ValueTask<string?> AddToAsync(string html, Use use, CancellationToken cancel)
    {
        if (!Block().IsMatch(html) || Block().Matches(html) is not { Count: > 0 } blocks)
            return html;
        var key = Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(string.Concat(blocks))));
        if (!_known.TryGet(key, out var parts))
        {
            // Thousands of live streams can wait here for one new post. The budgets limit how long.
            await _turn.WaitAsync(cancel);
            try
            {
                if (!_known.TryGet(key, out parts))
                {
                    if (use != Use.Export && _seconds.WaitFor(use, 0) is not null)
                        return null;
                    _known.Put(key, parts = RenderBlocks(blocks, use));
                }
            }
            finally
            {
                _turn.Release();
            }
        }
        var (colored, at) = (new StringBuilder(2 * html.Length), 0);
        var firstFormula = Array.FindIndex(parts, one => one.Formula.Html is not null);
        foreach (var (i, (block, (found, (formula, fault)))) in blocks.Zip(parts).Index())
        {
            if (formula is not null)
            {
                colored.Append(html, at, block.Index - at).Append(i == firstFormula ? WithStyles(formula) : formula);
                at = block.Index + block.Length;
            }
            else if (fault is not null)
            {
                colored.Append(html, at, block.Index + block.Length - at).Append(FormulaHtml.NoteOn(fault));
                at = block.Index + block.Length;
            }
            if (found is null)
                continue;
            var code = block.Groups["code"];
            Write(colored.Append(html, at, code.Index - at), WebUtility.HtmlDecode(code.Value), found);
            at = code.Index + code.Length;
        }
        return colored.Append(html, at, html.Length - at).ToString();
    }

    private static bool IsFormula(Match block) => !block.Groups["language"].Success;

    private static string TextOf(Match block) => WebUtility.HtmlDecode(block.Groups["code"].Value);

    /// <summary>The links are in the formula's element, so that they are not the first or last block of the post.</summary>
    private string WithStyles(string formula)
    {
        var addresses = FormulaStyles.Select(path => files?.AddFileVersionToPath(default, path) ?? path);
        var links = addresses.Select(address => $"<link rel=\"stylesheet\" href=\"{address}\" />");
        return formula.Insert(formula.IndexOf('>') + 1, string.Concat(links));
    }

    private RenderedBlock[] RenderBlocks(MatchCollection blocks, Use use)
    {
        var formulas = blocks.Index().Where(block => IsFormula(block.Item)).ToList();
        _limit.Began = null;
        if (formulas.Count < blocks.Count)
            _lexer ??= new(Deadline, _limit);
        if (formulas.Count > 0)
            _formulas ??= new(Deadline, _limit);
        var began = _limit.Began = time.GetTimestamp();
        var rendered = Array.ConvertAll(Split(blocks), parts => new RenderedBlock(parts, default));
        var made = _formulas?.Of(formulas.Select(block => (TextOf(block.Item), block.Item.Groups["pre"].Success))) ?? [];
        foreach (var (block, formula) in formulas.Zip(made))
            rendered[block.Index] = new(null, formula);
        _seconds.Add(use, time.GetElapsedTime(began.Value).TotalSeconds);
        return rendered;
    }

    /// <returns>Null for each block that gets no colors.</returns>
    private List<CodePart>?[] Split(MatchCollection blocks)
    {
        var (parts, left) = (new List<CodePart>?[blocks.Count], MaxCode);
        try
        {
            foreach (var (i, block) in blocks.Index())
            {
                var code = TextOf(block);
                if (IsFormula(block) || code.Length > left || code.Split('\n').Any(line => line.Length > MaxLine))
                    continue;
                left -= code.Length;
                var found = _lexer!.Split(code, block.Groups["language"].Value.ToLowerInvariant());
                parts[i] = found.Sum(part => part.Length) == code.Length ? found : null;
            }
        }
        catch (Exception)
        {
            // The interpreter throws if code is too slow or nested too deeply. The page must still work.
            Array.Clear(parts);
        }
        return parts;
    }

    private static void Write(StringBuilder html, string code, List<CodePart> parts)
    {
        var (start, end) = (0, 0);
        foreach (var (length, kind) in parts)
        {
            end += length;
            // A part can end between the halves of a surrogate pair.
            var stop = end > 0 && end < code.Length && char.IsHighSurrogate(code[end - 1]) ? end + 1 : end;
            var text = WebUtility.HtmlEncode(code[start..stop]);
            html.Append(kind is null ? text : $"<span class=\"{kind}\">{text}</span>");
            start = stop;
        }
    }

    /// <summary>The renderer encodes "&lt;" in texts, so only it can have written this. Options can follow the name of the
    /// language.</summary>
    [GeneratedRegex(
        """<code class="language-(?<language>(?>[\w+#-]+))[^>]*>(?<code>[^<]+)</code>"""
            + """|(?<pre><pre[^>]*>)?<code class="math">(?<code>[^<]+)</code>(?(pre)</pre>)""",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex Block();

    /// <summary>The parts of code, or a formula. Both are empty if the block stays as it is.</summary>
    private readonly record struct RenderedBlock(List<CodePart>? Parts, FormulaHtml.Result Formula);

    private sealed class TimeLimit(TimeProvider time) : Constraint
    {
        /// <summary>When the current post began; null while the library loads.</summary>
        public long? Began { get; set; }

        public override void Check()
        {
            if (Began is { } began && time.GetElapsedTime(began) > Deadline)
                throw new TimeoutException();
        }

        public override void Reset() { }
    }
}
