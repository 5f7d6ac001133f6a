using System.Text;
using System.Text.RegularExpressions;
using Connect.LoadTests.ScenarioFiles.Syntax;

namespace Connect.LoadTests.ScenarioFiles.Steps;

/// <summary>A text with variables like <c>${name}</c>. Their values are never searched for further variables.</summary>
internal sealed partial class Template
{
    private readonly List<Part> _parts = [];

    /// <exception cref="ScenarioFileException">The value is no text, or has an unknown variable.</exception>
    public Template(FileNode node, Names names)
    {
        Line = node.Line;
        if (node.IsCut)
            throw node.Mistake("# begins a comment, so the text ends there. Put the text in quotes, or a space after the # of a comment.");
        foreach (var piece in Variable().Split(node.Text()).Where(piece => piece.Length > 0))
            _parts.Add(
                piece switch
                {
                    "$${" => new(_ => "${") { IsLiteral = true },
                    ['$', '{', .. var name, '}'] => names.Find(name.Trim(), node),
                    ['$', '{', ..] => throw node.Mistake("A variable begins with ${, and its } is missing. For the text ${, write $${."),
                    _ => new(_ => piece) { IsLiteral = true },
                }
            );
    }

    public long Line { get; }

    public string Text(Values values) => Escaped(values, value => value);

    /// <param name="escape">Is applied to the values of variables.</param>
    public string Escaped(Values values, Func<string, string> escape) =>
        string.Concat(_parts.Select(part => part.IsLiteral ? part.Value(values) : escape(part.Value(values))));

    /// <summary>A variable at the beginning is an address, like a link from a page. Any other is one segment or parameter.</summary>
    /// <exception cref="StepException">A value would change the path.</exception>
    public string Address(Values values)
    {
        var address = new StringBuilder();
        var inQuery = false;
        foreach (var (index, part) in _parts.Index())
        {
            var text = index == 0 && part.Definition is { } definition ? definition.Address(values) : part.Value(values);
            if (index > 0 && !part.IsLiteral)
            {
                if (!inQuery && text is "." or "..")
                    throw new StepException(Line, "a value is . or .., which cannot be part of a path");
                text = Uri.EscapeDataString(text);
            }
            inQuery |= text.Contains('?', StringComparison.Ordinal);
            address.Append(text);
        }
        return address.ToString();
    }

    [GeneratedRegex(@"(\$\$\{|\$\{[^{}]*\}?)")]
    private static partial Regex Variable();

    /// <summary>A piece of the text.</summary>
    internal sealed record Part(Func<Values, string> Value)
    {
        public bool IsLiteral { get; init; }

        /// <summary>For an entry of <c>variables</c>, its text.</summary>
        public Template? Definition { get; init; }
    }
}
