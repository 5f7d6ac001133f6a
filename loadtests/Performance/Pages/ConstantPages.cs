using Connect.LoadTests.Harness;

namespace Connect.LoadTests.Performance.Pages;

/// <summary>Copies of pages of the board, served by a <see cref="ConstantServer"/> in a process of its own.</summary>
public sealed class ConstantPages : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("connect-constant.");
    private readonly string _url;
    private ChildProcess? _server;

    private ConstantPages(int port) => _url = $"http://127.0.0.1:{port}";

    public int Pid => _server!.Pid;

    /// <summary>Returns when the server answers.</summary>
    public static async Task<ConstantPages> StartAsync(int port, IReadOnlyList<byte[]> pages, CancellationToken cancel)
    {
        var constant = new ConstantPages(port);
        try
        {
            for (var i = 0; i < pages.Count; i++)
                await File.WriteAllBytesAsync(Path.Combine(constant._folder.FullName, $"{i}"), pages[i], cancel);
            var own = ChildProcess.OwnProgram();
            constant._server = ChildProcess.Start(
                own[0],
                [.. own[1..], "constant", "--url", constant._url, "--folder", constant._folder.FullName]
            );
            using var http = PlainHttp.Connect(Timeout, constant._url);
            await http.WaitForAsync("/0", Timeout, cancel);
            return constant;
        }
        catch
        {
            constant.Dispose();
            throw;
        }
    }

    /// <param name="page">An index of the pages.</param>
    public string UrlOf(int page) => $"{_url}/{page}";

    public void Dispose()
    {
        _server?.Dispose();
        _folder.Delete(recursive: true);
    }
}
