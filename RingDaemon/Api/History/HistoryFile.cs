using System.Text.Json;
using Connect.Node.Ring;

namespace Connect.RingDaemon.Api.History;

/// <summary>
/// Keeps the history while the whole ring is stopped. Only charts need it, so errors are ignored and writes are not flushed, unlike those
/// of the other files in the state folder. <c>status</c> reports a state folder that cannot be written.
/// </summary>
public sealed class HistoryFile(string folder)
{
    private readonly string _path = Path.Combine(folder, "history.json");

    /// <summary>Empty if the file is missing or damaged.</summary>
    public IReadOnlyList<NodeSamples> Read()
    {
        try
        {
            return JsonSerializer.Deserialize<NodeSamples[]>(File.ReadAllBytes(_path), DaemonJson.Options) ?? [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            return [];
        }
    }

    public void Write(IReadOnlyList<NodeSamples> nodes)
    {
        try
        {
            using (var file = new FileStream(_path + ".new", FileMode.Create, FileAccess.Write))
                JsonSerializer.Serialize(file, nodes, DaemonJson.Options);
            File.Move(_path + ".new", _path, overwrite: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next write tries again.
        }
    }
}
