using System.Text.Json.Nodes;
using Connect.RingDaemon.Replication;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.LoadBalancing.Elb;

/// <summary>Checks the double with the AWS command-line client, which signs requests and reads answers by AWS's own model of the
/// API.</summary>
[Trait("Run", "all")]
public sealed class AwsCliTests : IDisposable
{
    private const string Group = $"--target-group-arn {ElbDouble.Arn}";
    private const string Classic = $"--load-balancer-name {ElbDouble.Name}";
    private const string Describe = $"elbv2 describe-target-health {Group}";
    private const string Key = "operator";

    private readonly ElbDouble _elb = new(new FakeTimeProvider());

    public AwsCliTests() => _elb.Issue(Key);

    public void Dispose() => _elb.Dispose();

    [Fact]
    public async Task The_real_client_registers_reads_and_deregisters_targets()
    {
        await AwsAsync($"elbv2 register-targets {Group} --targets Id=10.0.1.11,Port=8081");
        var found = JsonNode.Parse(await AwsAsync(Describe))!["TargetHealthDescriptions"]![0]!;
        Assert.Equal(("10.0.1.11", 8081), ((string)found["Target"]!["Id"]!, (int)found["Target"]!["Port"]!));
        Assert.Equal(("healthy", "about healthy"), ($"{found["TargetHealth"]!["State"]}", $"{found["TargetHealth"]!["Description"]}"));
        await AwsAsync($"elbv2 deregister-targets {Group} --targets Id=10.0.1.11,Port=8081");
        Assert.Empty(_elb.Registered);
    }

    [Fact]
    public async Task The_real_client_registers_reads_and_deregisters_instances()
    {
        await AwsAsync($"elb register-instances-with-load-balancer {Classic} --instances i-0123abcd");
        var found = JsonNode.Parse(await AwsAsync($"elb describe-instance-health {Classic}"))!["InstanceStates"]![0]!;
        Assert.Equal(("i-0123abcd", "InService", "N/A"), ($"{found["InstanceId"]}", $"{found["State"]}", $"{found["Description"]}"));
        await AwsAsync($"elb deregister-instances-from-load-balancer {Classic} --instances i-0123abcd");
        Assert.Empty(_elb.Registered);
    }

    [Fact]
    public async Task The_real_client_is_refused_with_a_wrong_signature_and_understands_the_errors()
    {
        await AwsAsync(Describe, "SignatureDoesNotMatch", secret: "wrong");
        await AwsAsync($"{Describe} --region us-east-1", "SignatureDoesNotMatch");
        _elb.Expire(Key);
        await AwsAsync(Describe, "ExpiredToken");
        _elb.Fault = ApiFault.Throttling;
        await AwsAsync(Describe, "Throttling");
    }

    /// <param name="error">The expected error code; null for success.</param>
    private async Task<string> AwsAsync(string arguments, string? error = null, string? secret = null)
    {
        var program = File.Exists("/usr/bin/aws") ? "/usr/bin/aws" : "aws"; // Debian's, if there are several
        var result = await Tool.RunAsync(
            [program, .. arguments.Split(' '), "--endpoint-url", _elb.Endpoint, "--output", "json"],
            TimeSpan.FromMinutes(2),
            TestContext.Current.CancellationToken,
            new Dictionary<string, string>
            {
                ["AWS_ACCESS_KEY_ID"] = Key,
                ["AWS_SECRET_ACCESS_KEY"] = secret ?? ElbDouble.SecretOf(Key),
                ["AWS_SESSION_TOKEN"] = ElbDouble.TokenOf(Key),
                ["AWS_DEFAULT_REGION"] = ElbDouble.Region,
                ["AWS_EC2_METADATA_DISABLED"] = "true",
                ["AWS_MAX_ATTEMPTS"] = "1",
                ["AWS_PAGER"] = "",
            }
        );
        Assert.True(error is null ? result.ExitCode == 0 : result.Output.Contains($"({error})", StringComparison.Ordinal), result.Output);
        return result.Output;
    }
}
