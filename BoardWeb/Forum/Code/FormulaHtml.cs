using System.Net;
using Connect.BoardWeb.Data;
using Jint;

namespace Connect.BoardWeb.Forum.Code;

/// <summary>Makes the HTML of the formulas of a post, within limits. Not thread-safe.</summary>
/// <param name="deadline">For each search with a regular expression.</param>
/// <param name="limit">Checked between the statements of the library.</param>
public sealed class FormulaHtml(TimeSpan deadline, Constraint limit) : IDisposable
{
    /// <summary>The characters of one formula: about 40 lines of a derivation.</summary>
    public const int MaxFormula = 3000;

    /// <summary>The characters of the different formulas of a post. Further ones are shown as typed.</summary>
    public const int MaxSource = 8000;

    /// <summary>The different formulas of a post. Even a short one takes some milliseconds.</summary>
    public const int MaxCount = 250;

    /// <summary>The characters of MathML for a post. Macros can make much of a short formula.</summary>
    private const int MaxMathMl = 250_000;

    /// <summary>The characters of an explanation, which can repeat a name from the formula.</summary>
    private const int MaxFault = 120;

    /// <summary>What an explanation counts towards <see cref="MaxMathMl"/>, with its element.</summary>
    private const int FaultLength = 2 * MaxFault;

    private readonly TemmlRenderer _temml = new(deadline, limit);

    /// <param name="formulas">Each with its dollar signs, which a fenced block does not have.</param>
    public List<Result> Of(IEnumerable<(string Source, bool IsBlock)> formulas)
    {
        var (all, sourceLeft, mathLeft) = (new List<Result>(), MaxSource, MaxMathMl);
        var made = new Dictionary<(string, bool), Result>();
        foreach (var (source, isBlock) in formulas)
        {
            var fits = made.Count < MaxCount && source.Length <= Math.Min(MaxFormula, sourceLeft);
            if (!made.TryGetValue((source, isBlock), out var result) && fits)
            {
                sourceLeft -= source.Length;
                made[(source, isBlock)] = result = Of(source.Trim(), isBlock, mathLeft);
            }
            all.Add(result.Length <= mathLeft ? result : default);
            mathLeft -= all[^1].Length;
        }
        return all;
    }

    /// <summary>The note after a wrong formula, in the current language.</summary>
    public static string NoteOn(string fault) =>
        $"<small class=\"hint formula-fault\"> {WebUtility.HtmlEncode(T["InPost.WrongFormula", fault])}</small>";

    public void Dispose() => _temml.Dispose();

    private Result Of(string source, bool isBlock, int maxLength)
    {
        var (tex, isDisplayed) = source switch
        {
            ['$', '$', .. var inner, '$', '$'] => (inner, true),
            ['$', '`', .. var inner, '`', '$'] => (inner, isBlock),
            ['$', .. var inner, '$'] => (inner, isBlock),
            _ => (source, isBlock),
        };
        var made = MathMlOf(tex, isDisplayed, maxLength);
        if (made.Html is not { } math)
            return made;
        // Quotes take the source. A wide formula scrolls, so people who use a keyboard must be able to focus it.
        var (tag, look) = (isBlock ? "div" : "span", isDisplayed ? "class=\"formula displayed\" tabindex=\"0\"" : "class=\"formula\"");
        return new($"<{tag} {look} data-formula=\"{WebUtility.HtmlEncode(source)}\">{math}</{tag}>", null);
    }

    private Result MathMlOf(string tex, bool isDisplayed, int maxLength)
    {
        try
        {
            var (made, fault) = _temml.ToMathMl(tex, isDisplayed);
            if (fault.Length > 0)
                return new(null, UserText.Cut(fault, MaxFault));
            return made.Length > 0 && made.Length <= maxLength ? new(SafeMathMl.Of(made), null) : default;
        }
        catch (Exception)
        {
            // The interpreter throws if a formula is too slow, too large or nested too deeply. The page must still work.
            return default;
        }
    }

    /// <param name="Html">Null if the formula is shown as typed.</param>
    /// <param name="Fault">What is wrong with its TeX; null if that is not the reason.</param>
    public readonly record struct Result(string? Html, string? Fault)
    {
        public int Length => Fault is null ? Html?.Length ?? 0 : FaultLength;
    }
}
