using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Connect.LoadTests.ScenarioFiles.Syntax;

/// <summary>Reads YAML or JSON into values that know their lines.</summary>
internal sealed partial class YamlTree
{
    /// <summary>Far more than people write. They end files that nest without end, or whose aliases multiply each other.</summary>
    private const int MaxDepth = 64,
        MaxValues = 1_000_000;

    private readonly Dictionary<string, FileNode> _anchors = [];
    private readonly string _file;
    private readonly string[] _lines;
    private readonly Scanner _scanner;
    private readonly Parser _parser;

    private YamlTree(string file, string text)
    {
        (_file, _lines, _scanner) = (file, text.Split('\n'), new(new StringReader(text)));
        _parser = new(_scanner);
    }

    /// <exception cref="ScenarioFileException">The file cannot be read, is empty, is not valid, or has a key twice.</exception>
    public static FileNode Read(string file)
    {
        var text = TextFile.Read(file, cause => new(file, null, cause));
        if (JsonComment().Replace(text, "") is var json && json.TrimStart().StartsWith('{'))
            text = json;
        var tree = new YamlTree(file, text);
        try
        {
            return tree.Document();
        }
        catch (Exception e) when (e is YamlException or InvalidOperationException or ArgumentException)
        {
            // Some errors of the parser have no place.
            var place = e is YamlException { End.Index: > 0 } placed ? placed.Start : tree._scanner.CurrentPosition;
            var (line, hint) = Hint(tree._lines, (int)place.Line, e.Message);
            throw new ScenarioFileException(file, line, $"This is not valid YAML or JSON. {e.Message.TrimEnd('.')}. {hint}");
        }
    }

    private static (int Line, string Hint) Hint(string[] lines, int line, string error)
    {
        // For a tab, the parser names the value above it.
        var tab = Array.FindIndex(lines, Math.Min(line - 1, lines.Length), text => text.TrimStart(' ').StartsWith('\t'));
        if (tab >= 0 && error.Contains(" tab ", StringComparison.Ordinal))
            return (tab + 1, "Indent with spaces, not with tabs.");
        return lines.ElementAtOrDefault(line - 1)?.Contains("${", StringComparison.Ordinal) == true
            ? (line, "Put a text with ${...} in quotes.")
            : (line, "Check the indentation, and put a text with ': ' in quotes.");
    }

    [GeneratedRegex(@"^[ \t]*//.*", RegexOptions.Multiline)]
    private static partial Regex JsonComment();

    [GeneratedRegex(@"^ +#(\d|\$\{)")]
    private static partial Regex NumberSign();

    private bool IsCut(Scalar scalar) =>
        scalar.Style == ScalarStyle.Plain
        && _lines.ElementAtOrDefault((int)scalar.End.Line - 1) is { } line
        && scalar.End.Column <= line.Length
        && NumberSign().IsMatch(line.AsSpan((int)scalar.End.Column - 1));

    private FileNode Document()
    {
        _parser.Consume<StreamStart>();
        FileNode? document = null;
        while (_parser.TryConsume<DocumentStart>(out _))
        {
            if (Value(0) is { IsEmpty: false } value)
                document = document is null ? value : throw value.Mistake("A second document begins here. A file has one scenario.");
            _parser.Consume<DocumentEnd>();
        }
        return document ?? throw new ScenarioFileException(_file, 1, "The file is empty. It needs at least 'steps'.");
    }

    private FileNode Value(int depth)
    {
        var first = _parser.Consume<ParsingEvent>();
        var node = new FileNode(_file, first.Start.Line);
        if (depth > MaxDepth)
            throw node.Mistake($"Values are nested more than {MaxDepth} deep.");
        node = first switch
        {
            AnchorAlias alias => _anchors.GetValueOrDefault(alias.Value.Value)
                ?? throw node.Mistake("This alias names no anchor above it. If it is a text that begins with *, put it in quotes."),
            Scalar scalar => node with
            {
                Scalar = scalar.Value,
                IsPlain = scalar.Style == ScalarStyle.Plain && scalar.Tag.IsEmpty,
                IsCut = IsCut(scalar),
            },
            SequenceStart => node with { Items = Items(depth + 1) },
            _ => node with { Pairs = Pairs(depth + 1) },
        };
        node = node with { Size = 1 + (node.Items ?? node.Pairs ?? []).Sum(inner => inner.Size) };
        if (node.Size > MaxValues)
            throw node.Mistake($"The file has more than {MaxValues} values.");
        if (first is NodeEvent { Anchor.IsEmpty: false } anchored)
            _anchors[anchored.Anchor.Value] = node;
        return node;
    }

    private List<FileNode> Items(int depth)
    {
        var items = new List<FileNode>();
        while (!_parser.TryConsume<SequenceEnd>(out _))
            items.Add(Value(depth));
        return items;
    }

    private List<FileNode> Pairs(int depth)
    {
        var pairs = new OrderedDictionary<string, FileNode>();
        while (!_parser.TryConsume<MappingEnd>(out _))
        {
            var key = Value(depth);
            var name = key.Scalar ?? throw key.Mistake("A key must be a text. Variables are written as ${name}.");
            if (!pairs.TryAdd(name, Value(depth) with { Key = name, Line = key.Line }))
                throw key.Mistake($"Duplicate key '{name}'. It is already in line {pairs[name].Line}.");
        }
        if (pairs.Remove("<<", out var merged))
        {
            foreach (var pair in merged.List().SelectMany(map => map.Map()))
                pairs.TryAdd(pair.Key, pair);
        }
        return [.. pairs.Values];
    }
}
