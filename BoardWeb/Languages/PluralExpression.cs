using System.Globalization;
using System.Text.RegularExpressions;

namespace Connect.BoardWeb.Languages;

/// <summary>Reads the part of C that gettext allows in a plural rule: <c>n</c>, numbers, arithmetic, comparisons, logic and
/// <c>? :</c>. The result cannot fail, because each divisor must be a constant above zero.</summary>
internal sealed partial class PluralExpression
{
    /// <summary>The binary operators, from the lowest precedence to the highest.</summary>
    private static readonly string[][] Operators =
    [
        ["||"],
        ["&&"],
        ["==", "!="],
        ["<", "<=", ">", ">="],
        ["+", "-"],
        ["*", "/", "%"],
    ];

    private readonly Queue<string> _tokens;

    private PluralExpression(string text) => _tokens = new(Token().Matches(text).Select(token => token.Value));

    /// <summary>Null if it is not such an expression.</summary>
    /// <param name="text">Its length limits the depth of the recursion, so the caller must limit it.</param>
    public static Func<long, long>? Parse(string text)
    {
        var parser = new PluralExpression(text);
        return parser.Condition() is { } whole && parser._tokens.Count == 0 ? whole : null;
    }

    private Func<long, long>? Condition()
    {
        var test = Binary(0);
        if (test is null || !Take("?"))
            return test;
        if (Condition() is not { } then || !Take(":") || Condition() is not { } otherwise)
            return null;
        return n => test(n) != 0 ? then(n) : otherwise(n);
    }

    private Func<long, long>? Binary(int level)
    {
        if (level == Operators.Length)
            return Operand();
        var left = Binary(level + 1);
        while (left is not null && _tokens.TryPeek(out var sign) && Operators[level].Contains(sign))
        {
            _tokens.Dequeue();
            if (sign is "/" or "%" && !(_tokens.TryPeek(out var divisor) && NumberOf(divisor) > 0))
                return null;
            left = Binary(level + 1) is { } right ? Combined(left, sign, right) : null;
        }
        return left;
    }

    private Func<long, long>? Operand()
    {
        if (Take("n"))
            return n => n;
        if (Take("("))
            return Condition() is { } inner && Take(")") ? inner : null;
        if (Take("!"))
            return Operand() is { } denied ? Combined(denied, "==", _ => 0) : null;
        if (!_tokens.TryDequeue(out var token) || NumberOf(token) is not { } number)
            return null;
        return _ => number;
    }

    private bool Take(string token) => _tokens.TryPeek(out var next) && next == token && _tokens.TryDequeue(out _);

    private static int? NumberOf(string token) =>
        int.TryParse(token, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static Func<long, long> Combined(Func<long, long> left, string sign, Func<long, long> right) =>
        sign switch
        {
            "||" => n => Truth(left(n) != 0 || right(n) != 0),
            "&&" => n => Truth(left(n) != 0 && right(n) != 0),
            "==" => n => Truth(left(n) == right(n)),
            "!=" => n => Truth(left(n) != right(n)),
            "<" => n => Truth(left(n) < right(n)),
            "<=" => n => Truth(left(n) <= right(n)),
            ">" => n => Truth(left(n) > right(n)),
            ">=" => n => Truth(left(n) >= right(n)),
            "+" => n => left(n) + right(n),
            "-" => n => left(n) - right(n),
            "*" => n => left(n) * right(n),
            "/" => n => left(n) / right(n),
            _ => n => left(n) % right(n),
        };

    private static long Truth(bool isTrue) => isTrue ? 1 : 0;

    [GeneratedRegex(@"[0-9]+|\|\||&&|[=!<>]=|\S")]
    private static partial Regex Token();
}
