namespace Connect.Node.Settings;

/// <summary>Where the workers of the pools run (docs/operate/pools.md). The same on every node. Sizes and policies are not here, because
/// they change without a restart.</summary>
public sealed class WorkerSettings
{
    /// <summary>The program of a cache node that runs as a local process.</summary>
    public string RedisServer { get; set; } = "redis-server";

    /// <summary>The first of the <see cref="CachePorts"/> ports that cache nodes use. 6380.</summary>
    public int CachePort { get; set; } = 6380;

    /// <summary>The number of ports for cache nodes: enough for several local rings on one machine.</summary>
    public const int CachePorts = 32;

    /// <summary>The program and the arguments that start the command line of a local ring. Empty on other rings.</summary>
    public string[] RingCommand { get; set; } = [];

    /// <summary>The folder of that local ring.</summary>
    public string RingFolder { get; set; } = "";

    public Ec2WorkerSettings Ec2 { get; set; } = new();

    /// <summary>Describes invalid values, for an operator.</summary>
    public IEnumerable<string> Faults()
    {
        if (CachePort is < 1024 or > ushort.MaxValue - CachePorts)
            yield return $"workers:cachePort must be 1024 to {ushort.MaxValue - CachePorts}";
        if (RingCommand.Length > 0 != RingFolder.Length > 0)
            yield return "workers:ringCommand and workers:ringFolder must be set together";
        if (Ec2.CacheTemplate.Length + Ec2.BoardTemplate.Length > 0 && (Ec2.Region.Length == 0 || Ec2.Ring.Length == 0))
            yield return "workers:ec2 names a launch template, so it also needs region and ring";
        if (Ec2.Endpoint.Length > 0 && !ElbSettings.IsEndpoint(Ec2.Endpoint))
            yield return "workers:ec2:endpoint must be an https address without a path, or be empty to use the region's endpoint";
    }
}

/// <summary>Settings for workers on EC2 instances. Credentials are no settings: the AWS SDK finds them.</summary>
public sealed class Ec2WorkerSettings
{
    /// <summary>Like <c>eu-west-1</c>.</summary>
    public string Region { get; set; } = "";

    /// <summary>The value of the tag <c>connect:ring</c> of the ring's instances.</summary>
    public string Ring { get; set; } = "";

    /// <summary>The id of the launch template for cache nodes; empty if they run as local processes.</summary>
    public string CacheTemplate { get; set; } = "";

    /// <summary>The id of the launch template for board nodes. Its user data must join the ring (docs/start/ec2.md).</summary>
    public string BoardTemplate { get; set; } = "";

    /// <summary>New instances are spread over these subnets. Empty if the templates name one.</summary>
    public string[] Subnets { get; set; } = [];

    /// <summary>The address of the API, for example a VPC endpoint. If it is empty, the region's public endpoint is used.</summary>
    public string Endpoint { get; set; } = "";
}
