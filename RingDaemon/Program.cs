using Connect.Node;
using Connect.Node.Settings;
using Connect.RingDaemon;

// The word "daemon" may come first: units of earlier versions start the program that way.
string[] options = args is ["daemon", .. var rest] ? rest : args;
if (options is not ["--settings", var settings])
{
    Console.Error.WriteLine("usage: RingDaemon --settings FILE    (config/node.sample.json explains the settings)");
    return 2;
}
using var memory = new IdleMemory();
try
{
    OwnAddress.Require(NodeSettings.Load(settings));
    return await DaemonHost.RunAsync(settings, CancellationToken.None);
}
catch (Exception e) when (e is SettingsException or IOException or UnauthorizedAccessException)
{
    Console.Error.WriteLine($"connect: {e.Message}");
    return 1;
}
