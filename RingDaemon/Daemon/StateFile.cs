using System.Text.Json;
using System.Text.Json.Serialization;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Daemon;

/// <summary>
/// A JSON file in the state folder, for data that must survive a crash of the daemon or the machine. A write is flushed and replaces the
/// old file in one step.
/// </summary>
public sealed class StateFile<T> : IStateFile<T>
    where T : class
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { Converters = { new JsonStringEnumConverter() } };

    private readonly string _path;

    /// <param name="folder">The state folder. It is created with the first write.</param>
    /// <param name="name">The name of the file.</param>
    /// <exception cref="SettingsException">The file cannot be read, and is not disposable.</exception>
    public StateFile(string folder, string name)
    {
        _path = Path.Combine(folder, name);
        try
        {
            Current = File.Exists(_path) ? JsonSerializer.Deserialize<T>(File.ReadAllText(_path), Json) : null;
        }
        catch (JsonException)
        {
            DamagedState.Review(folder, name);
        }
    }

    public T? Current { get; private set; }

    public void Write(T? content)
    {
        if (content is null)
            File.Delete(_path);
        else
        {
            Directory.CreateDirectory(Path.GetDirectoryName(_path)!);
            var next = _path + ".new";
            using (var file = new FileStream(next, FileMode.Create, FileAccess.Write))
            {
                JsonSerializer.Serialize(file, content, Json);
                file.Flush(flushToDisk: true);
            }
            File.Move(next, _path, overwrite: true);
        }
        Current = content;
    }
}
