namespace Connect.RingDaemon.LoadBalancing.Elb;

/// <summary>A call to AWS has failed.</summary>
/// <param name="reason">What happened, for an operator.</param>
/// <param name="fix">What the operator can do.</param>
internal sealed class ElbException(string reason, string fix) : Exception(reason)
{
    /// <summary>The fix for an API that cannot be reached or has an internal error.</summary>
    public const string CheckNetwork = "check that the node can reach the API; if AWS has an outage, wait: the daemon tries again";

    /// <summary>The fix for credentials that are missing or rejected.</summary>
    public const string CheckCredentials = "attach an instance profile to the machine or renew its AWS credentials, and check its clock";

    public string Fix => fix;

    /// <summary>What AWS requires for a call ("Elastic Load Balancing API permissions" in its user guide).</summary>
    public static IEnumerable<string> PermissionsOf(string action)
    {
        string[] described = action switch
        {
            "RegisterTargets" => ["Instances", "InternetGateways", "Subnets", "Vpcs"],
            "RegisterInstancesWithLoadBalancer" => ["AccountAttributes", "ClassicLinkInstances", "Instances", "VpcClassicLink"],
            "DeregisterInstancesFromLoadBalancer" or "DescribeInstanceHealth" => ["ClassicLinkInstances", "Instances"],
            _ => [],
        };
        return described.Select(what => $"ec2:Describe{what}").Prepend($"elasticloadbalancing:{action}");
    }

    /// <param name="code">The error code of the API.</param>
    public static bool RejectsCredentials(string code) =>
        code is "ExpiredToken" or "InvalidClientTokenId" or "SignatureDoesNotMatch" or "RequestExpired";

    /// <summary>An error that the API has answered.</summary>
    /// <param name="action">The call, like <c>RegisterTargets</c>.</param>
    /// <param name="code">The error code of the API, like <c>Throttling</c>.</param>
    /// <param name="message">The text of the API.</param>
    public static ElbException Answered(string action, string code, string message) =>
        new(
            $"{action} failed with {code}: {message}",
            code switch
            {
                "Throttling" or "ThrottlingException" or "RequestLimitExceeded" =>
                    "the daemon tries again; if this lasts, find the programs that use up the API's rate limit in this AWS account",
                "AccessDenied" or "AccessDeniedException" =>
                    $"allow {string.Join(", ", PermissionsOf(action))} in the IAM policy of the node",
                _ when RejectsCredentials(code) => CheckCredentials,
                "TargetGroupNotFound" or "LoadBalancerNotFound" or "InvalidTarget" or "InvalidInstance" or "ValidationError" =>
                    "compare loadBalancer:elb and web:url in the node's settings with the load balancer, then restart the daemon",
                _ => CheckNetwork,
            }
        );
}
