using Connect.BoardWeb;
using Connect.BoardWeb.Api.Health;
using Connect.BoardWeb.Data.Changes;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Files;
using Connect.Node.Settings;

// The default is one for each processor. On a small machine, two slow requests would then block all others, health checks included.
const int MinThreads = 8;

// BoardWeb --settings node.json starts the web server of one node. BoardWeb found --settings node.json --token-file FILE creates a ring;
// running it again changes nothing.
try
{
    switch (args)
    {
        case ["--settings", var file]:
            ThreadPool.SetMinThreads(Math.Max(MinThreads, Environment.ProcessorCount), 1);
            MemoryBudget.LimitHeap();
            TextBytes.Register();
            var settings = NodeSettings.Load(file);
            OwnAddress.Require(settings);
            using (new IdleMemory())
                await Board.Build(settings, WarmUp.Add).RunAsync();
            return 0;
        case ["found", "--settings", var file, "--token-file", var token]:
            Console.WriteLine(await RingCreator.CreateAsync(NodeSettings.Load(file), Path.GetFullPath(token)));
            return 0;
        default:
            Console.Error.WriteLine("Usage: BoardWeb --settings node.json\n       BoardWeb found --settings node.json --token-file FILE");
            return 2;
    }
}
catch (Exception e) when (e is SettingsException or DatabaseUnavailableException or System.Data.Common.DbException or IOException)
{
    Console.Error.WriteLine(e.Message);
    return e is SettingsException or IOException ? 1 : 3; // 3: the database server failed, a retry can succeed
}
