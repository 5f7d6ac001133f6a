using System.Text.RegularExpressions;
using GetText.Plural;
using GetText.Plural.Ast;

namespace Connect.BoardWeb.Languages;

/// <summary>Which form of a counted text a number gets: the header <c>Plural-Forms</c> of gettext.</summary>
public sealed partial class PluralRule
{
    /// <summary>In characters. Cornish has the longest rule, of about 500. It also limits the recursion of the parser.</summary>
    private const int MaxLength = 800;

    /// <summary>A rule is tried with so many numbers from 0.</summary>
    private const int Tried = 1000;

    /// <summary>Scripts know the forms of so many numbers. For higher ones they use 100 and the last two digits.</summary>
    private const int InScripts = 200;

    public static readonly PluralRule English = new("nplurals=2; plural=(n != 1);", 2, number => number == 1 ? 0 : 1);

    private readonly Func<int, int> _formOf;

    /// <summary>The form of each tried number, as a digit.</summary>
    private readonly string _forms;

    private PluralRule(string header, int count, Func<int, int> formOf)
    {
        (Header, Count, _formOf) = (header, count, formOf);
        _forms = string.Concat(Enumerable.Range(0, Tried).Select(number => (char)('0' + formOf(number))));
        var last = _forms[InScripts - 1];
        Digits = _forms[..InScripts].TrimEnd(last) + last;
    }

    public string Header { get; }

    /// <summary>The number of forms.</summary>
    public int Count { get; }

    /// <summary>For scripts: the form of each number from 0, as a digit. The last digit also applies to the following numbers.</summary>
    public string Digits { get; }

    /// <summary>Null if it is no rule, is too long, could divide by zero, or chooses a form that it does not have.</summary>
    public static PluralRule? Parse(string? header)
    {
        if (header is not { Length: <= MaxLength } || Parts().Match(header.Trim().TrimEnd(';', ' ')) is not { Success: true } match)
            return null;
        var (count, expression) = (match.Groups[1].Value[0] - '0', match.Groups[2].Value.Trim());
        if (Read(count, expression) is not { } rule)
            return null;
        if (Enumerable.Range(0, Tried).Any(number => rule.Evaluate(number) < 0 || rule.Evaluate(number) >= count))
            return null;
        return new($"nplurals={count}; plural={expression};", count, number => Math.Clamp(rule.Evaluate(number), 0, count - 1));
    }

    /// <summary>From 0 to below <see cref="Count"/>.</summary>
    public int FormOf(int number) => _formOf(number);

    /// <summary>The numbers below 1,000 that get a form. Forms for fractions and millions have none.</summary>
    public IEnumerable<int> NumbersOf(int form) => Enumerable.Range(0, Tried).Where(number => _forms[number] - '0' == form);

    public bool Agrees(PluralRule other) => Count == other.Count && _forms == other._forms;

    /// <summary>The parser ignores what follows a complete expression, so it gets the whole in parentheses.</summary>
    private static AstPluralRule? Read(int count, string expression)
    {
        if (UnsafeDivision().IsMatch(expression) || !IsBalanced(expression))
            return null;
        try
        {
            return new(count, new AstTokenParser().Parse($"({expression})"));
        }
        catch (Exception e) when (e is ParserException or InvalidOperationException or FormatException or OverflowException)
        {
            return null;
        }
    }

    private static bool IsBalanced(string expression)
    {
        var depth = 0;
        foreach (var sign in expression)
        {
            if (sign == '(')
                depth++;
            else if (sign == ')' && --depth < 0)
                return false;
        }
        return depth == 0;
    }

    /// <summary>A divisor must be a constant above zero.</summary>
    [GeneratedRegex(@"[/%](?!\s*[1-9])")]
    private static partial Regex UnsafeDivision();

    /// <summary>No language has more than six forms.</summary>
    [GeneratedRegex(@"^nplurals\s*=\s*([1-6])\s*;\s*plural\s*=(.+)\z")]
    private static partial Regex Parts();
}
