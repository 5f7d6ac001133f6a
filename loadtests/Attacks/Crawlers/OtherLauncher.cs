namespace Connect.LoadTests.Attacks.Crawlers;

/// <summary>Until it is disposed, <see cref="ConnectCommand"/> runs the programs of a folder, and perhaps within a limit.</summary>
internal sealed class OtherLauncher : IDisposable
{
    private const string Variable = "CONNECT_PROGRAM";

    private readonly string? _before = Environment.GetEnvironmentVariable(Variable);
    private readonly string _script = Path.GetTempFileName();

    public OtherLauncher(string programs, MemoryLimit? limit)
    {
        File.WriteAllText(_script, $"#!/bin/sh -e\n{limit?.Entering}\nDOTNET_TieredPGO=0 exec dotnet '{programs}/Cli.dll' \"$@\"\n");
        File.SetUnixFileMode(_script, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        Environment.SetEnvironmentVariable(Variable, _script);
    }

    public void Dispose()
    {
        Environment.SetEnvironmentVariable(Variable, _before);
        File.Delete(_script);
    }
}
