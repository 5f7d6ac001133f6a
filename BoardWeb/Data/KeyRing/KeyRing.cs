using System.Buffers;
using System.Buffers.Text;
using System.Xml.Linq;
using Connect.BoardWeb.Data.Changes;
using Connect.Node.Database;
using Connect.Node.Security;
using Connect.Node.Tables;
using Dapper;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.Internal;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Microsoft.Extensions.Options;

namespace Connect.BoardWeb.Data.KeyRing;

/// <summary>
/// The keys for cookies and form tokens. They are replicated rows, so every node can decrypt the cookies of all others. The first key is
/// created with the ring. Nodes never create keys, because the other nodes would not know them in time. <para><see cref="KeyRingReader"/>
/// reads the keys in advance, because Data Protection requests them synchronously. They are decrypted immediately: the cluster key may be
/// replaced later. After a rotation of the cluster key, a key is in several rows, but Data Protection accepts each key only once.</para>
/// <para>After a node was locked out, the daemon writes a new key, and rows that revoke the old ones.</para>
/// </summary>
public sealed class KeyRingRepository(IClusterKeys cluster) : IXmlRepository, IDisposable
{
    /// <summary>A protected text begins with 4 constant bytes and the id of its key. In Base64, 28 characters contain them.</summary>
    private const int KeyIdAt = 4,
        HeaderCharacters = 28;

    private volatile Dictionary<Guid, XElement> _open = [];
    private volatile Dictionary<Guid, XElement> _revoked = [];
    private volatile CancellationTokenSource _change = new();

    /// <summary>Is cancelled when the keys change.</summary>
    public CancellationToken Changed => _change.Token;

    /// <summary>True if the key that this text names exists and is not revoked. It does not verify the text.</summary>
    /// <param name="text">A cookie or a token that Data Protection has made, in Base64 for URLs.</param>
    public bool HasKeyOf(string text)
    {
        Span<byte> header = stackalloc byte[HeaderCharacters];
        if (
            text.Length < HeaderCharacters
            || Base64Url.DecodeFromChars(text.AsSpan(0, HeaderCharacters), header, out _, out _) != OperationStatus.Done
        )
            return false;
        var key = new Guid(header.Slice(KeyIdAt, 16));
        return _open.ContainsKey(key) && !_revoked.ContainsKey(key);
    }

    /// <summary>Replaces the keys with those in the database. Keys that were already decrypted stay available.</summary>
    /// <returns>The number of keys that this node cannot decrypt, and the rows that contain no key.</returns>
    public (int Closed, IReadOnlyList<Guid> Unusable) Replace(IReadOnlyList<(Guid Row, string Xml)> rows)
    {
        var (before, decrypted, closed, unusable) = (_open, new Dictionary<Guid, XElement>(), new HashSet<Guid>(), new List<Guid>());
        var revoked = new Dictionary<Guid, XElement>();
        foreach (var (row, xml) in rows)
        {
            var element = CookieKey.Parse(xml);
            if (element is not null && CookieKey.Revoked(element) is { } old)
            {
                revoked[old] = CookieKey.Revocation(old, DateTimeOffset.UnixEpoch, ""); // the row may have unexpected content
                continue;
            }
            if (element is null || KeyIn(element) is not { } id)
            {
                unusable.Add(row);
                continue;
            }
            if (decrypted.ContainsKey(id))
                continue;
            if ((before.GetValueOrDefault(id) ?? Decrypt(element)) is { } plain)
                decrypted[id] = plain;
            else
                closed.Add(id);
        }
        // Without any key nobody could sign in. The new key may arrive later than the rows that revoke the old ones.
        if (decrypted.Keys.All(revoked.ContainsKey))
            revoked.Clear();
        var isChanged = !decrypted.Keys.ToHashSet().SetEquals(before.Keys) || !revoked.Keys.ToHashSet().SetEquals(_revoked.Keys);
        (_open, _revoked) = (decrypted, revoked);
        if (isChanged)
            Interlocked.Exchange(ref _change, new()).Cancel();
        return (closed.Count(id => !decrypted.ContainsKey(id)), unusable);
    }

    public IReadOnlyCollection<XElement> GetAllElements() => [.. _open.Values.Concat(_revoked.Values).Select(e => new XElement(e))];

    public void StoreElement(XElement element, string friendlyName) =>
        throw new NotSupportedException("Nodes do not make keys. They are made when the ring is founded.");

    public void Dispose() => _change.Dispose();

    /// <summary>
    /// The id of the key in a row; null if the row contains something else. Data Protection throws on unexpected content, and then nobody
    /// could sign in.
    /// </summary>
    private static Guid? KeyIn(XElement element) =>
        element.Name == "key"
        && Guid.TryParse((string?)element.Attribute("id"), out var id)
        && element.Descendants(ClusterSeal.Element).Any()
            ? id
            : null;

    /// <summary>The decrypted key; null if this node does not have the cluster key.</summary>
    private XElement? Decrypt(XElement row)
    {
        foreach (var box in row.Descendants(ClusterSeal.Element).ToList())
        {
            if (ClusterSeal.TryOpen(cluster.Current.Keys, box) is not { } plain)
                return null;
            (box.Parent ?? box).ReplaceWith(plain);
        }
        // Data Protection would refuse an expired key, and nobody could sign in. Only a revocation ends a key.
        row.SetElementValue("expirationDate", DateTimeOffset.UnixEpoch.AddYears(7000));
        return row;
    }
}

/// <summary>Data Protection reads its keys once a day. With this type it also reads them when they have changed.</summary>
public sealed class KeyRingManager(KeyRingRepository repository, IOptions<KeyManagementOptions> options, IActivator activator) : IKeyManager
{
    private readonly XmlKeyManager _inner = new(options, activator);

    public IKey CreateNewKey(DateTimeOffset activationDate, DateTimeOffset expirationDate) =>
        _inner.CreateNewKey(activationDate, expirationDate);

    public IReadOnlyCollection<IKey> GetAllKeys() => _inner.GetAllKeys();

    public CancellationToken GetCacheExpirationToken() => repository.Changed;

    public void RevokeKey(Guid keyId, string? reason = null) => _inner.RevokeKey(keyId, reason);

    public void RevokeAllKeys(DateTimeOffset revocationDate, string? reason = null) => _inner.RevokeAllKeys(revocationDate, reason);
}

/// <summary>Reads the keys when their rows change. It is no projection, because the console needs cookies also without the feed.</summary>
public sealed class KeyRingReader(
    BoardDatabase database,
    ChangeFeed feed,
    KeyRingRepository repository,
    IDataProtectionProvider protection,
    SkippedRows skipped,
    ILogger<KeyRingReader> log
) : BackgroundService
{
    /// <summary>The pause until a key works, and afterwards. The cluster key for a row can arrive later than the row.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(250),
        RefreshInterval = TimeSpan.FromSeconds(10);

    /// <summary>The maximum length of a key in characters. A real one has about 2,000.</summary>
    private const int MaxKey = 16_000;

    private List<(Guid Row, string Xml)> _rows = [];
    private long _readAt;
    private volatile bool _usable;

    /// <summary>A key is available and works.</summary>
    public bool Usable => _usable;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (true)
            {
                var version = feed.Versions.Of(CoreTables.DataProtectionKey);
                await ReadAsync(version, stoppingToken);
                await feed.WaitAsync(version, [CoreTables.DataProtectionKey], _usable ? RefreshInterval : RetryInterval, stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Stopping.
        }
    }

    private async Task ReadAsync(long version, CancellationToken cancel)
    {
        try
        {
            var sql = $"SELECT id, LEFT(xml, {MaxKey}) FROM data_protection_key WHERE {ValidId.Is("id")} ORDER BY id LIMIT 1000";
            if (version != _readAt || !_usable || !feed.IsRecent)
            {
                var rows = await database.ReadAsync(c => c.Query<(byte[] Id, string Xml)>(sql), cancel);
                (_rows, _readAt) = ([.. rows.Select(row => (Ids.Of(row.Id), row.Xml))], version);
            }
            if (_rows.Count == 0)
                return;
            var (closed, unusable) = repository.Replace(_rows);
            skipped.Found(
                "keys",
                [.. unusable.Select(id => SkippedRows.Name("data_protection_key", id, "it contains no key for cookies"))]
            );
            if (closed > 0)
                log.LogWarning("{Count} keys for cookies and forms are encrypted with a cluster key that this node does not have", closed);
            if (_usable)
                return;
            protection.CreateProtector("connect/usable").Protect("x");
            _usable = true;
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            log.LogWarning("The keys for cookies and forms cannot be used yet: {Reason}", e.Message);
        }
    }
}

/// <summary>Configures Data Protection in the same way on every node.</summary>
public static class KeyRingSetup
{
    public static void AddKeyRing(this IServiceCollection services)
    {
        services.AddSingleton<KeyRingRepository>().AddSingleton<IKeyManager, KeyRingManager>();
        services.AddDataProtection().SetApplicationName("connect").DisableAutomaticKeyGeneration();
        services.AddSingleton<IConfigureOptions<KeyManagementOptions>>(provider => new ConfigureOptions<KeyManagementOptions>(options =>
        {
            options.XmlRepository = provider.GetRequiredService<KeyRingRepository>();
            options.XmlEncryptor = new ClusterKeyEncryptor(provider);
        }));
        services.AddSingleton<KeyRingReader>().AddSingleton<ExpiringTokens>();
        services.AddHostedService(provider => provider.GetRequiredService<KeyRingReader>());
    }
}
