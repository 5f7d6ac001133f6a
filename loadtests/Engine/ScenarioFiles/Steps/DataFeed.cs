using Connect.LoadTests.ScenarioFiles.Syntax;

namespace Connect.LoadTests.ScenarioFiles.Steps;

/// <summary>The rows of a CSV file. An iteration uses one row.</summary>
internal sealed class DataFeed
{
    private readonly List<(string Name, FileNode Use)> _columns = [];
    private readonly FileNode _file;
    private readonly Order _order;
    private string[][] _rows = [];
    private long _next = -1;

    /// <param name="node">The name of a file, or a map with <c>file</c> and <c>order</c>.</param>
    public DataFeed(FileNode node)
    {
        var section = node.Pairs is null ? null : new Section(node, "file", "order");
        (_file, _order) = (section?.Required("file") ?? node, section?["order"]?.Choice<Order>() ?? Order.Circular);
    }

    private enum Order
    {
        Circular,
        Random,
        Constant,
    }

    /// <summary>Call it for all uses before <see cref="Load"/>.</summary>
    public Func<Values, string> Column(string name, FileNode use)
    {
        if (!_columns.Exists(column => column.Name == name))
            _columns.Add((name, use));
        var place = _columns.FindIndex(column => column.Name == name);
        return values => values.Once(this, Row)[place];
    }

    /// <summary>Reads the file. Its path starts at the scenario file.</summary>
    public void Load()
    {
        var path = Path.Combine(Path.GetDirectoryName(_file.File) ?? "", _file.Label().Replace('\\', '/'));
        if (_columns.Count > 0)
            _rows = CsvTable.Read(path, _file, _columns);
        else
            TextFile.Read(path, cause => _file.Mistake($"{path} cannot be read. {cause}"));
    }

    private string[] Row(Values values) =>
        _order switch
        {
            Order.Random => _rows[values.Random.Next(_rows.Length)],
            Order.Circular when values.Iteration > 0 => _rows[Interlocked.Increment(ref _next) % _rows.Length],
            _ => _rows[Math.Max(0, values.Person - 1) % _rows.Length],
        };
}
