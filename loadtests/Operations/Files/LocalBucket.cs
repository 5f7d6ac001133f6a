using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Amazon.S3;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;
using Connect.Node.Settings;

namespace Connect.LoadTests.Operations.Files;

/// <summary>MinIO on the loopback, with its objects in a temporary folder.</summary>
public sealed class LocalBucket : IAsyncDisposable
{
    private const string Script = """exec "$("$1/scripts/get-minio")" server --address "$2" --certs-dir certs data >log 2>&1""";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("connect-measure-");
    private Process? _server;

    /// <summary>Starts the server, and makes a bucket on it the store of a ring.</summary>
    /// <exception cref="MeasurementException">That failed.</exception>
    public async Task<FileSettings> StartForAsync(RingUnderTest ring, CancellationToken cancel)
    {
        var address = FreeAddress();
        var files = new FileSettings
        {
            Bucket = "files",
            Endpoint = $"http://{address}",
            AccessKey = "connect",
            SecretKey = RandomNumberGenerator.GetHexString(32),
        };
        _server = Process.Start(
            new ProcessStartInfo("/bin/sh", ["-c", Script, "minio", Provenance.Repository, address])
            {
                WorkingDirectory = _folder.FullName,
                Environment =
                {
                    ["MINIO_ROOT_USER"] = files.AccessKey,
                    ["MINIO_ROOT_PASSWORD"] = files.SecretKey,
                    ["MINIO_BROWSER"] = "off",
                    ["MINIO_UPDATE"] = "off",
                },
            }
        );
        await Poll.UntilAsync("MinIO has made the bucket", () => TryCreateAsync(files, cancel), cancel);
        var secret = Path.Combine(_folder.FullName, "secret");
        await File.WriteAllTextAsync(secret, files.SecretKey, cancel);
        string[] values =
        [
            $"bucket={files.Bucket}",
            $"endpoint={files.Endpoint}",
            $"accessKey={files.AccessKey}",
            $"secretKeyFile={secret}",
        ];
        string[] command = ["settings", "set", .. values.Select(value => $"files:{value}"), "--data", ring.Folder];
        await ConnectCommand.RunAsync(TimeSpan.FromMinutes(2), cancel, command);
        await Task.Delay(TimeSpan.FromSeconds(5), cancel); // boards look at the settings every second
        return files;
    }

    public async ValueTask DisposeAsync()
    {
        using (_server)
        {
            _server?.Kill();
            await (_server?.WaitForExitAsync() ?? Task.CompletedTask);
        }
        _folder.Delete(recursive: true);
    }

    private static string FreeAddress()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return $"{listener.LocalEndpoint}";
    }

    private static async Task<bool> TryCreateAsync(FileSettings files, CancellationToken cancel)
    {
        var server = new AmazonS3Config
        {
            ServiceURL = files.Endpoint,
            AuthenticationRegion = files.Region,
            ForcePathStyle = true,
        };
        using var client = new AmazonS3Client(files.AccessKey, files.SecretKey, server);
        try
        {
            await client.PutBucketAsync(files.Bucket, cancel);
            return true;
        }
        catch (Exception e) when (e is HttpRequestException or IOException or AmazonS3Exception)
        {
            return false;
        }
    }
}
