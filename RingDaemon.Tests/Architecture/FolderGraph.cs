namespace Connect.RingDaemon.Tests.Architecture;

/// <summary>The dependencies between the top-level folders of a project, read from its compiled code. A folder is a namespace. Constants
/// and <c>nameof</c> leave no dependency in compiled code (docs/adr/0028).</summary>
public sealed class FolderGraph
{
    /// <summary>The largest number of top-level folders that still gives a reader an overview.</summary>
    public const int MaxFolders = 14;

    /// <summary>The group of types outside any folder. They compose the others, so nothing may depend on them.</summary>
    private const string Top = "(top)";

    /// <summary>The number of references listed for each step of a cycle.</summary>
    private const int MaxNamed = 5;

    private readonly string _root;
    private readonly ILookup<string, CompiledUse> _byNamespace;
    private readonly Dictionary<string, ILookup<string, CompiledUse>> _uses;

    /// <param name="root">The project's root namespace.</param>
    public FolderGraph(System.Reflection.Assembly project, string root)
    {
        _root = root;
        var all = CompiledUses.Read(project.Location, type => FolderOf(type) is not null);
        _byNamespace = all.ToLookup(use => use.From.Namespace);
        _uses = all.GroupBy(use => FolderOf(use.From)!)
            .ToDictionary(g => g.Key, g => g.Where(use => FolderOf(use.To) is { } to && to != g.Key).ToLookup(use => FolderOf(use.To)!));
    }

    /// <summary>Top-level folders that have code.</summary>
    public IReadOnlyList<string> Folders => [.. _uses.Keys.Where(f => f != Top).Order(StringComparer.Ordinal)];

    /// <summary>The shortest cycle through each folder that is part of one, with the types that cause it.</summary>
    public IReadOnlyList<string> Cycles() =>
        [
            .. _uses
                .Keys.Select(CycleThrough)
                .OfType<List<string>>()
                .DistinctBy(c => string.Join(' ', c.Order(StringComparer.Ordinal)))
                .OrderBy(c => c.Count)
                .Select(Describe),
        ];

    /// <summary>The forbidden types and members that these namespaces use, also those of other projects.</summary>
    /// <param name="namespaces">Relative to the root namespace. Nested namespaces are included.</param>
    /// <param name="forbidden">Prefixes of full names: <c>System.Net.Sockets.</c>, or <c>System.DateTime::get_Now</c> for a member.</param>
    public IReadOnlyList<string> UsesOf(IReadOnlyCollection<string> namespaces, IReadOnlyCollection<string> forbidden) =>
        [
            .. _byNamespace
                .Where(space => namespaces.Any(n => $"{Short(space.Key)}.".StartsWith($"{n}.", StringComparison.Ordinal)))
                .SelectMany(space => space)
                .Select(use => (From: Short($"{use.From}"), To: $"{use.To}{use.Member}"))
                .Where(d => forbidden.Any(f => d.To.StartsWith(f, StringComparison.Ordinal)))
                .Select(d => $"{d.From} uses {d.To}")
                .Distinct()
                .Order(StringComparer.Ordinal),
        ];

    /// <summary>Null for types of other projects.</summary>
    private string? FolderOf(TypeName type)
    {
        var space = type.Namespace;
        if (space == _root)
            return Top;
        return space.StartsWith(_root + ".", StringComparison.Ordinal) ? Short(space).Split('.')[0] : null;
    }

    private string Short(string name) => name.StartsWith(_root + ".", StringComparison.Ordinal) ? name[(_root.Length + 1)..] : name;

    private List<string>? CycleThrough(string start)
    {
        var (before, next) = (new Dictionary<string, string>(), new Queue<string>([start]));
        while (next.TryDequeue(out var folder))
        {
            // Another project can have folders below the same root.
            foreach (var used in _uses[folder].Select(u => u.Key).Where(_uses.ContainsKey))
            {
                if (used == start)
                {
                    List<string> cycle = [folder];
                    while (cycle[0] != start)
                        cycle.Insert(0, before[cycle[0]]);
                    return cycle;
                }
                if (before.TryAdd(used, folder))
                    next.Enqueue(used);
            }
        }
        return null;
    }

    private string Describe(List<string> cycle) =>
        string.Join(" -> ", cycle.Append(cycle[0])) + string.Concat(cycle.Select((from, i) => Step(from, cycle[(i + 1) % cycle.Count])));

    private string Step(string from, string to)
    {
        var references = _uses[from]
            [to]
            .Select(d => $"{Short(d.From.ToString())} uses {Short(d.To.ToString())}")
            .Distinct()
            .Order(StringComparer.Ordinal)
            .ToList();
        var named = string.Concat(references.Take(MaxNamed).Select(r => "\n    " + r));
        return $"\n  {from} uses {to} in {references.Count} places:{named}";
    }
}
