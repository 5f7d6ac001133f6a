using Connect.LoadTests.ScenarioFiles;

namespace Connect.RingDaemon.Tests.Measuring;

/// <summary>A temporary folder for a scenario file and its data.</summary>
internal sealed class ScenarioFolder : IDisposable
{
    public string Root { get; } = Directory.CreateTempSubdirectory("connect-scenario").FullName;

    /// <returns>The path of the file.</returns>
    public string Write(string name, string text, System.Text.Encoding? encoding = null)
    {
        var path = Path.Combine(Root, name);
        File.WriteAllText(path, text, encoding ?? new System.Text.UTF8Encoding());
        return path;
    }

    public ScenarioFile Read(string yaml) => ScenarioFile.Read(Write("test.yaml", yaml));

    public void Dispose() => Directory.Delete(Root, recursive: true);
}
