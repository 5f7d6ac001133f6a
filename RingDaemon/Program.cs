using Connect.Node;
using Connect.Node.Settings;
using Connect.RingDaemon;

if (args is not ["--settings", var settings])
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
