using System.Collections.Specialized;
using System.Diagnostics;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using System.Web;
using System.Xml.Linq;
using Amazon.Runtime;
using Connect.Node.Pools;
using Connect.Node.Settings;
using Connect.RingDaemon.Pools.Ec2;
using Connect.RingDaemon.Tests.LoadBalancing.Elb;

namespace Connect.RingDaemon.Tests.Pools;

/// <summary>The four calls of EC2 that pools use, on loopback. It checks signatures. An instance with user data is a real Redis server with
/// the files that the user data would write. Like EC2, it lists a new instance only after a while.</summary>
internal sealed partial class Ec2Double : IDisposable
{
    private const string Region = "eu-west-1",
        Secret = "not-a-real-secret";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("ec2-");
    private readonly LoopbackServer _server;
    private readonly Lock _gate = new();
    private readonly List<Instance> _instances = [];

    public Ec2Double()
    {
        _server = new(AnswerAsync);
        Settings = new()
        {
            CachePort = FreePorts.Next(),
            Ec2 = new()
            {
                Region = Region,
                Ring = "ring",
                CacheTemplate = "lt-cache",
                BoardTemplate = "lt-board",
                Subnets = ["subnet-a", "subnet-b"],
                Endpoint = _server.Url,
            },
        };
    }

    public WorkerSettings Settings { get; }

    /// <summary>The code of an error that answers all calls; null for none.</summary>
    public string? Error { get; set; }

    public IReadOnlyList<Instance> Instances
    {
        get
        {
            lock (_gate)
                return [.. _instances];
        }
    }

    public Ec2Instances ClientOf(PoolKind pool, TimeProvider time) =>
        new(Settings.Ec2, pool, time) { Credentials = new BasicAWSCredentials("AKIDEXAMPLE", Secret) };

    public void Dispose()
    {
        _server.Dispose();
        foreach (var instance in Instances)
            instance.Terminate();
        _folder.Delete(recursive: true);
    }

    private static (int, string) Failure(string code) =>
        (400, $"<Response><Errors><Error><Code>{code}</Code><Message>It is not allowed.</Message></Error></Errors></Response>");

    private static Dictionary<string, string> TagsIn(NameValueCollection call, string prefix) =>
        Enumerable
            .Range(1, 9)
            .Where(i => call[$"{prefix}.{i}.Key"] is not null)
            .ToDictionary(i => call[$"{prefix}.{i}.Key"]!, i => call[$"{prefix}.{i}.Value"]!);

    private static XElement Listed(IEnumerable<Instance> instances) =>
        new(
            "instancesSet",
            instances.Select(i => new XElement(
                "item",
                new XElement("instanceId", i.Id),
                new XElement("instanceState", new XElement("name", i.IsTerminated ? "terminated" : "running")),
                i.IsTerminated ? null : new XElement("privateIpAddress", i.Address),
                new XElement("launchTime", i.LaunchedAt),
                new XElement("tagSet", i.Tags.Select(t => new XElement("item", new XElement("key", t.Key), new XElement("value", t.Value))))
            ))
        );

    private async Task<(int Status, string? Body)> AnswerAsync(HttpListenerRequest request)
    {
        using var body = new MemoryStream();
        await request.InputStream.CopyToAsync(body);
        if (!new SignedRequest(request.Headers, body.ToArray()).IsSignedWith(Secret, Region, "ec2"))
            return Failure("AuthFailure");
        if (Error is { } error)
            return Failure(error);
        var call = HttpUtility.ParseQueryString(Encoding.UTF8.GetString(body.ToArray()));
        lock (_gate)
            return (200, new XElement($"{call["Action"]}Response", Run(call)).ToString());
    }

    private XElement? Run(NameValueCollection call)
    {
        switch (call["Action"])
        {
            case "RunInstances":
                _instances.Add(Launch(call));
                return Listed(_instances.TakeLast(1));
            case "DescribeInstances":
                var tagged = _instances.Where(i =>
                    i.Tags.GetValueOrDefault(call["Filter.1.Name"]!["tag:".Length..]) == call["Filter.1.Value.1"]
                );
                return new("reservationSet", new XElement("item", Listed(tagged.Where(i => i.Lists++ > 0))));
            case "CreateTags":
                foreach (var (key, value) in TagsIn(call, "Tag"))
                    _instances.Single(i => i.Id == call["ResourceId.1"]).Tags[key] = value;
                return null;
            default:
                _instances.Single(i => i.Id == call["InstanceId.1"]).Terminate();
                return null;
        }
    }

    private Instance Launch(NameValueCollection call)
    {
        var number = _instances.Count + 1;
        var instance = new Instance(
            $"i-{number:x8}",
            $"127.0.23.{number}",
            call["LaunchTemplate.LaunchTemplateId"]!,
            call["SubnetId"]!,
            TagsIn(call, "TagSpecification.1.Tag"),
            Encoding.UTF8.GetString(Convert.FromBase64String(call["UserData"] ?? ""))
        );
        if (WrittenFile().Matches(instance.UserData) is not [var certificate, var configuration])
            return instance;
        var path = Path.Combine(_folder.FullName, instance.Id);
        File.WriteAllText(path + ".pem", certificate.Groups[1].Value);
        File.WriteAllText(
            path,
            configuration.Groups[1].Value.Replace(Ec2Redis.CertificateFile, path + ".pem").Replace("0.0.0.0", instance.Address)
        );
        instance.Redis = Process.Start("redis-server", [path, "--logfile", path + ".log"]);
        return instance;
    }

    [GeneratedRegex("<<'END'\n(.*?\n)END\n", RegexOptions.Singleline)]
    private static partial Regex WrittenFile();

    public sealed record Instance(
        string Id,
        string Address,
        string Template,
        string Subnet,
        Dictionary<string, string> Tags,
        string UserData
    )
    {
        public DateTime LaunchedAt { get; } = DateTime.UtcNow;

        public Process? Redis { get; set; }

        public int Lists { get; set; }

        public bool IsTerminated { get; private set; }

        public void Terminate()
        {
            IsTerminated = true;
            Redis?.Kill();
        }
    }
}
