using Connect.LoadTests.ScenarioFiles.Steps;
using Connect.LoadTests.ScenarioFiles.Syntax;

namespace Connect.LoadTests.ScenarioFiles;

/// <summary>Reads a list of steps.</summary>
/// <param name="headers">The headers of all requests.</param>
/// <param name="thresholds">Gets the thresholds of steps; null for the steps before the load, which are not measured.</param>
internal sealed class StepReader(Names names, FileNode? headers, ThresholdReader? thresholds)
{
    private const int MaxWeight = 1_000_000;

    private static readonly TimeSpan UsualTimeout = TimeSpan.FromSeconds(30);

    private static readonly string[] Kinds = [.. RequestReader.Kinds, "pause", "steps"],
        Keys =
        ["name", "weight", .. Kinds, "headers", "json", "form", "body", "cookies", "reload-on", "timeout", "check", "take", "thresholds"];

    private readonly RequestReader _requests = new(names);
    private readonly Dictionary<string, long> _lines = [];
    private bool _hasAnswer;

    private enum Switch
    {
        True,
        False,
    }

    /// <summary>The names of the requests so far, in the order of the file.</summary>
    public List<string> Requests { get; } = [];

    /// <param name="prefix">The names of the groups around these steps.</param>
    public GroupStep Read(FileNode list, string prefix = "")
    {
        var items = list.List().Select(node => (Node: node, Section: new Section(node, Keys))).ToArray();
        if (items.All(item => item.Section["weight"] is null))
            return new([.. items.Select(item => Read(item.Node, item.Section, prefix))], []);
        var (steps, weights) = (new List<Step>(), new List<double>());
        var (before, hadAnswer, haveAnswer) = (names.Taken, _hasAnswer, true);
        HashSet<string>? common = null;
        foreach (var (node, section) in items)
        {
            var weight = section["weight"] ?? throw node.Mistake("'weight' is missing. In one list, all steps have a weight, or none has.");
            weights.Add(weight.Number(0, MaxWeight));
            (names.Taken, _hasAnswer) = (new(before), hadAnswer);
            steps.Add(Read(node, section, prefix));
            (common ??= names.Taken).IntersectWith(names.Taken);
            haveAnswer &= _hasAnswer;
        }
        (names.Taken, _hasAnswer) = (common!, haveAnswer);
        return weights.Sum() > 0 ? new(steps, weights) : throw list.Mistake("All weights are 0.");
    }

    private Step Read(FileNode node, Section step, string prefix)
    {
        var kind = step.OneOf(Kinds) ?? throw node.Mistake($"A step needs one of: {string.Join(", ", Kinds)}.");
        if (kind == "pause")
        {
            step.Allow("a pause", "name", "weight", "pause");
            var (least, most) = step.Required("pause").Range();
            return new PauseStep(least, most);
        }
        var (first, name) = (Requests.Count, step["name"] is { } given ? Unique(prefix + given.Label(), given) : null);
        Step result;
        if (kind == "steps")
        {
            step.Allow("a group of steps", "name", "weight", "steps", "thresholds");
            result = Read(step.Required("steps"), name is null ? prefix : name + " / ");
        }
        else
        {
            name ??= UsualName(prefix, kind, step.Required(kind));
            result = ReadRequest(step, kind, name);
        }
        if (step["thresholds"] is { } limits)
        {
            var reader = thresholds ?? throw limits.Mistake("Steps before the load are not measured, so they cannot have thresholds.");
            reader.Read(limits, name ?? $"steps in line {node.Line}", [.. Requests.Skip(first)]);
        }
        return result;
    }

    private RequestStep ReadRequest(Section step, string kind, string name)
    {
        var node = step.Required(kind);
        if (kind == "submit" && !_hasAnswer)
            throw node.Mistake("'submit' sends a form of the page before it. Put a step with 'get' above it, in the same list.");
        if (step["reload-on"] is { } reload && (kind != "listen" || !_hasAnswer))
            throw reload.Mistake("'reload-on' loads the page before a stream again. Use it with 'listen', after a step with 'get'.");
        var all = Headers(step["headers"]);
        var request = _requests.Read(step, kind, all);
        var checks = new Checks(step["check"], names);
        Extraction[] takes = [.. (step["take"]?.Map() ?? []).Select(pair => new Extraction(pair))];
        names.Taken.UnionWith(takes.Select(take => take.Name));
        _hasAnswer |= kind != "listen";
        Requests.Add(name);
        return new(name, node.Line, request, all, checks, takes, step["timeout"]?.Length() ?? UsualTimeout)
        {
            Listens = kind == "listen",
            ReloadsOn = step["reload-on"]?.Label(),
            HasCookies = step["cookies"]?.Choice<Switch>() != Switch.False,
        };
    }

    /// <summary>The step's own headers replace the common ones, and an empty one removes it.</summary>
    private List<(string Name, Template Value)> Headers(FileNode? node)
    {
        var own = node?.Map() ?? [];
        var all = own.Where(pair => !pair.IsEmpty).Select(_requests.Header).ToList();
        foreach (var pair in (headers?.Map() ?? []).ExceptBy(own.Select(p => p.Key), p => p.Key, StringComparer.OrdinalIgnoreCase))
        {
            try
            {
                all.Add(_requests.Header(pair));
            }
            catch (ScenarioFileException) when (thresholds is null)
            {
                // Before the load, a common header can need a value that is not taken yet. The measured steps report its mistakes.
            }
        }
        return all;
    }

    /// <summary>An alias repeats a step with its line, so that is no second name.</summary>
    private string Unique(string name, FileNode node) =>
        _lines.TryAdd(name, node.Line) || _lines[name] == node.Line
            ? name
            : throw node.Mistake($"The name '{name}' is already used in line {_lines[name]}.");

    /// <summary>It has no values and no query, because they can be secret.</summary>
    private string UsualName(string prefix, string kind, FileNode address)
    {
        var name = $"{prefix}{kind.ToUpperInvariant()} {TextFile.OneLine(address.Text()).Split('?')[0]}";
        return _lines.TryAdd(name, address.Line) ? name : $"{name} (line {address.Line})";
    }
}
