namespace Connect.Node.Settings;

/// <summary>What a provider takes in an upload of several pieces. Sizes are in bytes.</summary>
public sealed record BucketLimits(long MaxObject, int MinPiece, int MaxPieces);

/// <summary>What a provider documents about its buckets (docs/use/files.md#providers). A preset only fills in the endpoint and the region.
/// It is not stored.</summary>
/// <param name="Endpoint">It can have one blank in capitals. Empty for Amazon S3.</param>
/// <param name="Region">Empty if each bucket has its own.</param>
/// <param name="Rights">What the key needs, in the provider's terms.</param>
/// <param name="Limits">Null if they are not known.</param>
public sealed record BucketPreset(string Name, string Title, string Endpoint, string Region, string Rights, BucketLimits? Limits)
{
    /// <summary>Its name among the settings of <c>files</c>.</summary>
    public const string Key = "preset";

    private const string AccountBlank = "ACCOUNT_ID",
        RegionBlank = "REGION",
        HostBlank = "HOST";

    public static IReadOnlyList<BucketPreset> All { get; } =
    [
        new(
            "aws",
            "Amazon S3",
            Endpoint: "",
            Region: "",
            "s3:ListBucket, s3:ListBucketVersions, s3:GetObject, s3:PutObject, s3:DeleteObject, s3:DeleteObjectVersion, "
                + "s3:ListMultipartUploadParts, s3:AbortMultipartUpload",
            new(5_000_000_000_000, 5 << 20, 10_000)
        ),
        new(
            "r2",
            "Cloudflare R2",
            $"https://{AccountBlank}.r2.cloudflarestorage.com",
            "auto",
            "Object Read & Write",
            new((5L << 40) - (5L << 30), 5 << 20, 10_000)
        ),
        new(
            "b2",
            "Backblaze B2",
            $"https://s3.{RegionBlank}.backblazeb2.com",
            Region: "",
            "listAllBucketNames, listFiles, readFiles, writeFiles, deleteFiles",
            new(10_000_000_000_000, 5_000_000, 10_000)
        ),
        new("garage", "Garage", $"http://{HostBlank}:3900", "garage", "read, write", Limits: null),
    ];

    public static BucketPreset? Find(string? name) => All.FirstOrDefault(p => p.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    /// <summary>Replaces a preset among the values of <c>files</c> by the endpoint and the region.</summary>
    /// <param name="given">The keys that were set with it. Other values belong to the previous provider.</param>
    /// <exception cref="SettingsException">The preset is unknown, or needs a further value.</exception>
    public static void Expand(Dictionary<string, string> values, IEnumerable<string> given)
    {
        if (!values.Remove(Key, out var name))
            return;
        var preset = Find(name) ?? throw new SettingsException($"files:{Key} must be one of {string.Join(", ", All.Select(p => p.Name))}");
        var (endpoint, region) = preset.Complete(Given("endpoint"), Given("region"));
        values["region"] = region ?? throw new SettingsException($"{preset.Title} needs files:region, the region of the bucket");
        values["endpoint"] = endpoint ?? throw new SettingsException($"{preset.Title} needs files:endpoint, like {preset.Endpoint}");
        if (endpoint.Length == 0)
            values.Remove("endpoint");

        string Given(string key) => given.Contains(key, StringComparer.OrdinalIgnoreCase) ? values.GetValueOrDefault(key, "") : "";
    }

    /// <summary>Fills in what was left empty; null for what cannot be known. An account's id can stand for its endpoint.</summary>
    public (string? Endpoint, string? Region) Complete(string endpoint, string region)
    {
        if (Has(AccountBlank) && endpoint.Length > 0 && endpoint.All(char.IsAsciiHexDigit))
            endpoint = Endpoint.Replace(AccountBlank, endpoint, StringComparison.Ordinal);
        if (endpoint.Length > 0 && !endpoint.Contains("://", StringComparison.Ordinal))
            endpoint = Has(HostBlank) ? "" : $"https://{endpoint}"; // only its operator knows whether an own server has TLS
        if (region.Length == 0)
            region = RegionIn(endpoint) ?? Region;
        if (endpoint.Length == 0 && region.Length > 0 && Has(RegionBlank))
            endpoint = In(region);
        return (endpoint.Length > 0 || Endpoint.Length == 0 ? endpoint : null, region.Length > 0 ? region : null);
    }

    private string? RegionIn(string endpoint) =>
        Array.Find(endpoint.Split('.'), part => Has(RegionBlank) && $"{endpoint}/".StartsWith($"{In(part)}/", StringComparison.Ordinal));

    private bool Has(string blank) => Endpoint.Contains(blank, StringComparison.Ordinal);

    private string In(string region) => Endpoint.Replace(RegionBlank, region, StringComparison.Ordinal);
}
