using System.Globalization;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Pools.Cache;

namespace Connect.RingDaemon.Pools.Ec2;

/// <summary>Runs each cache node on an EC2 instance with Debian or Ubuntu. They keep their items when the controller changes.</summary>
public sealed class Ec2Redis(Ec2Instances instances, WorkerSettings settings, IClusterKeys keys, TimeProvider time) : ICacheHost
{
    public const string NumberTag = "connect:cache-number",
        CertificateTag = "connect:certificate";

    /// <summary>Where the user data writes the certificate.</summary>
    public const string CertificateFile = "/etc/redis/cache.pem";

    /// <summary>The instance boots and installs Redis. 5 minutes.</summary>
    public TimeSpan StartTimeout => TimeSpan.FromMinutes(5);

    public async Task<IReadOnlyList<CacheServer>> ListAsync(CancellationToken cancel) =>
        [
            .. from instance in await instances.ListAsync(cancel)
            where !instance.HasEnded
            let number = int.TryParse(instance.Tags.GetValueOrDefault(NumberTag), CultureInfo.InvariantCulture, out var n) && n > 0
                ? n
                : int.MaxValue
            let certificate = instance.Tags.GetValueOrDefault(CertificateTag, "")
            select new CacheServer(
                number,
                instance.Id,
                instance.Address is { } host ? new(instance.Id, host, settings.CachePort, certificate) : null
            ),
        ];

    public Task StartAsync(int number, CancellationToken cancel)
    {
        var certificate = CacheCertificate.Create(time.GetUtcNow());
        var userData = $"""
            #!/bin/sh
            set -eu
            command -v redis-server || (apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install --yes redis-server)
            install -o redis -m 600 /dev/stdin {CertificateFile} <<'END'
            {certificate.Pem}
            END
            install -o redis -m 600 /dev/stdin /etc/redis/redis.conf <<'END'
            {RedisConfiguration.Of("0.0.0.0", settings.CachePort, CertificateFile, keys.Current)}
            END
            systemctl restart redis-server

            """;
        var tags = new Dictionary<string, string> { [NumberTag] = $"{number}", [CertificateTag] = certificate.Hash };
        return instances.LaunchAsync(settings.Ec2.CacheTemplate, tags, userData, cancel);
    }

    public Task KillAsync(CacheServer server, CancellationToken cancel) => instances.TerminateAsync(server.Id, cancel);

    public void Release() { }
}
