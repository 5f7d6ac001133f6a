namespace Connect.Node.Settings;

/// <summary>Settings for the bucket that holds the contents of files.</summary>
public sealed class FileSettings
{
    /// <summary>The name of the bucket. Empty by default: files are in the database.</summary>
    public string Bucket { get; set; } = "";

    /// <summary>The name of a <see cref="BucketPreset"/>. It has become the endpoint and the region when the settings are read.</summary>
    public string Preset { get; set; } = "";

    /// <summary>The address of an S3-compatible server. Empty by default: Amazon S3.</summary>
    public string Endpoint { get; set; } = "";

    /// <summary>The region of the bucket. us-east-1, which most other servers accept.</summary>
    public string Region { get; set; } = "us-east-1";

    /// <summary>The id of the access key.</summary>
    public string AccessKey { get; set; } = "";

    /// <summary>A file with the secret of the access key. Only its owner may read it.</summary>
    public string SecretKeyFile { get; set; } = "";

    /// <summary>The secret, also if it comes from <see cref="SecretKeyFile"/>. It is not accepted from a settings file.</summary>
    public string SecretKey { get; set; } = "";

    /// <summary>Where new files go if there is a bucket. s3.</summary>
    public FileStoreName Store { get; set; } = FileStoreName.S3;

    public bool IsSetUp => Bucket.Length > 0;

    /// <summary>Names the bucket and its server, without a secret; empty if there is none.</summary>
    public string Place() => IsSetUp ? $"{(Endpoint.Length > 0 ? Endpoint.TrimEnd('/') : "s3:/")}/{Bucket}" : "";

    /// <summary>Describes invalid values, for an operator.</summary>
    public IEnumerable<string> Faults()
    {
        if (!Enum.IsDefined(Store))
            yield return "files:store must be s3 or database";
        if (!IsSetUp)
        {
            if ($"{Endpoint}{AccessKey}{SecretKey}{SecretKeyFile}".Length > 0)
                yield return "files:bucket is missing. To use no bucket, unset files";
            yield break;
        }
        if (!IsBucketName(Bucket))
            yield return "files:bucket must be the name alone, like board-files. The server is in files:endpoint";
        foreach (var fault in ServerFaults("files"))
            yield return fault;
    }

    internal static bool IsBucketName(string name) =>
        name.Length is >= 3 and <= 255 && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_');

    /// <param name="group">The group of settings from which the values came.</param>
    internal IEnumerable<string> ServerFaults(string group)
    {
        if (Endpoint.Length > 0 && !IsServer(Endpoint))
            yield return $"{group}:endpoint must be the address of a server, like https://s3.example:9000";
        if (Region.Length is 0 or > 64 || !Region.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_'))
            yield return $"{group}:region must be a name like eu-central-1";
        if (AccessKey.Length == 0 || AccessKey.Any(c => c is <= ' ' or > '~'))
            yield return $"{group}:accessKey must be the id of an access key. The credentials of the machine are not used";
        if (SecretKey.Length == 0 && SecretKeyFile.Length == 0)
            yield return $"{group}:secretKey is missing. A stored one is not used with another endpoint";
    }

    private static bool IsServer(string address) =>
        Uri.TryCreate(address, UriKind.Absolute, out var url)
        && url is { Scheme: "http" or "https", UserInfo: "", Query: "", Fragment: "" }
        && address.StartsWith($"{url.Scheme}://", StringComparison.Ordinal);
}

public enum FileStoreName
{
    S3,
    Database,
}
