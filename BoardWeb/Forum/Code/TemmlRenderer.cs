using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Jint;
using Jint.Native;

namespace Connect.BoardWeb.Forum.Code;

/// <summary>Converts TeX to MathML with the library Temml, which runs in an interpreter without access to anything else. Not
/// thread-safe.</summary>
internal sealed partial class TemmlRenderer : IDisposable
{
    /// <summary>How often a function can be on the stack: enough for about 20 fractions in each other.</summary>
    private const int MaxDepth = 64;

    /// <summary>The bytes that one formula can allocate, also for a moment. A macro can double its argument again and again.</summary>
    private const int MaxBytes = 128 << 20;

    /// <summary>
    /// Each formula has its own macros. Before a board had formulas, its editor wrote a backslash before stars. The other macros are usual
    /// in LaTeX, but unknown to the library. The message of a wrong formula ends with its position and a copy of its source.
    /// </summary>
    private const string Render = """
        (tex, displayMode) => {
          const macros = { '\\*': '*', '\\mbox': '\\text', '\\ensuremath': '{#1}', '\\mathds': '\\mathbb' };
          try {
            return [temml.renderToString(tex, { displayMode, throwOnError: true, wrap: 'tex', macros }), ''];
          } catch (error) {
            return ['', error.name === 'ParseError' ? error.message.split(/ at (?:position \d|end of input)/)[0].trim() : ''];
          }
        }
        """;

    private readonly Engine _engine;
    private readonly JsValue _render;

    /// <param name="deadline">For each search with a regular expression.</param>
    /// <param name="limit">Checked between the statements of the library.</param>
    public TemmlRenderer(TimeSpan deadline, Constraint limit)
    {
        using var script = new StreamReader(typeof(TemmlRenderer).Assembly.GetManifestResourceStream("Code/temml.min.js")!);
        _engine = new(options =>
            options
                .RegexTimeoutInterval(deadline)
                .LimitRecursion(MaxDepth)
                .LimitMemory(MaxBytes)
                .Constraint(new StackLimit())
                .Constraint(limit)
        );
        _engine.Execute(script.ReadToEnd());
        _render = _engine.Evaluate(Render);
        // The first formula is much slower than the others, which must not count against its post.
        ToMathMl(@"\sum_i \frac{x^2}{\sqrt{2}} = \begin{pmatrix} a & \text{b} \end{pmatrix}", isDisplayed: true);
    }

    /// <summary>The output of the library, which is not yet <see cref="SafeMathMl"/>.</summary>
    /// <returns>Without MathML if the formula is wrong. The library explains most faults, in English.</returns>
    /// <exception cref="Exception">The formula exceeds a limit of the interpreter.</exception>
    public (string MathMl, string Fault) ToMathMl(string tex, bool isDisplayed)
    {
        // The library breaks the lines of a displayed formula only in an environment.
        var hasLines = isDisplayed && Environments().Replace(tex, "").Contains(@"\\", StringComparison.Ordinal);
        if (hasLines && Invoke($"\\begin{{gather*}}{tex}\n\\end{{gather*}}", isDisplayed) is { MathMl.Length: > 0 } lines)
            return lines;
        return Invoke(tex, isDisplayed);
    }

    public void Dispose() => _engine.Dispose();

    private (string MathMl, string Fault) Invoke(string tex, bool isDisplayed)
    {
        var result = _engine.Invoke(_render, tex, isDisplayed).AsArray();
        return (result[0].AsString(), result[1].AsString());
    }

    [GeneratedRegex(@"\\begin.*\\end", RegexOptions.Singleline)]
    private static partial Regex Environments();

    /// <summary>Many functions can each reach <see cref="MaxDepth"/>, and a full stack would end the process.</summary>
    private sealed class StackLimit : Constraint
    {
        public override void Check() => RuntimeHelpers.EnsureSufficientExecutionStack();

        public override void Reset() { }
    }
}
