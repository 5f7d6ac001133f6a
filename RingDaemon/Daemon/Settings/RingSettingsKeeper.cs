using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;

namespace Connect.RingDaemon.Daemon;

/// <summary>Has this node's copy of the <see cref="RingSettings"/>, and keeps its file up to date and encrypted with the current
/// key. Thread-safe.</summary>
public sealed class RingSettingsKeeper
{
    /// <summary>What HAProxy needs.</summary>
    private static readonly string[] OfBalancer = [RingSettings.TrustedProxies, RingCertificate.Group];

    private readonly NodeSettings _settings;
    private readonly IClusterKeys _keys;
    private readonly IAudit _audit;
    private readonly RingSettingsFile _file;
    private readonly Lock _gate = new();
    private volatile RingSettings _current = RingSettings.Empty;
    private volatile string? _fault;
    private string _toldBalancer = BalancerVersion(RingSettings.Empty);
    private (string Version, string Key)? _saved;

    public RingSettingsKeeper(NodeSettings settings, IClusterKeys keys, IAudit audit)
    {
        (_settings, _keys, _audit, _file) = (settings, keys, audit, new(settings));
        Save();
    }

    public RingSettings Current => _current;

    /// <summary>Why the board does not get <see cref="Current"/>, or that may be incomplete; null if all is well.</summary>
    public string? Fault => _fault;

    /// <summary>Replaces a group, as a change that was made on this node.</summary>
    public void Set(string group, IEnumerable<KeyValuePair<string, string>> values) => Set(group, values, Requester.Reason);

    /// <inheritdoc cref="Set(string, IEnumerable{KeyValuePair{string, string}})"/>
    /// <param name="why">For the audit log.</param>
    public void Set(string group, IEnumerable<KeyValuePair<string, string>> values, string why) =>
        Change(ring => ring.With(group, values, _settings.Name, _settings.Clock.GetUtcNow()), $"{why}; ");

    /// <summary>Takes the groups that are later than this node's.</summary>
    public void Merge(RingSettings other) => Change(ring => ring.Merge(other), "");

    /// <summary>Writes the file if its content or the cluster's key has changed. A failure is repeated by the next call.</summary>
    public void Save()
    {
        lock (_gate)
        {
            var keys = _keys.Current;
            if (_saved is null)
            {
                var stored = _file.TryRead(keys);
                if (stored is null && _current.Groups.IsEmpty)
                {
                    _fault = $"{_file.Path} cannot be read, or was encrypted with another cluster key";
                    _settings.Use(_current);
                    return;
                }
                _current = _current.Merge(stored ?? RingSettings.Empty);
            }
            _fault = TryWrite(keys);
            _settings.Use(_current);
        }
    }

    /// <param name="by">The beginning of the evidence in the audit log, where the console looks for the operator.</param>
    private void Change(Func<RingSettings, RingSettings> change, string by)
    {
        lock (_gate)
        {
            var before = _current;
            _current = change(before);
            Save();
            // Only servers are named, because other values can be secret.
            foreach (var (name, group) in _current.Groups.Where(g => g.Value.Stamp != before.Groups.GetValueOrDefault(g.Key)?.Stamp))
            {
                var (verb, evidence) = (group.Values.IsEmpty ? "unset" : "set", $"{by}it was changed on {group.Node}");
                var server = RingSettingsEdit.ServerOf(name, group.Values) is { Length: > 0 } known ? $" with {known}" : "";
                if (name == OperatorCode.Group || RingSettingName.In(name).Any())
                    _audit.Add($"{verb} {name}", evidence, _fault ?? $"saved{server}");
            }
        }
    }

    private string? TryWrite(ClusterKeys keys)
    {
        try
        {
            var state = (_current.Version(), keys.Keys[0].Id);
            if (!_current.Groups.IsEmpty && (_saved != state || !File.Exists(_file.Path)))
                _file.Write(_current, keys);
            _saved = state;
            // Only root can change HAProxy's files. connect-settings.path waits for this request.
            if (_settings.LoadBalancer.PerNode && BalancerVersion(_current) != _toldBalancer)
                File.WriteAllText(Path.Combine(Path.GetDirectoryName(_file.Path)!, "balancer.request"), "");
            _toldBalancer = BalancerVersion(_current);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"{_file.Path} cannot be written: {e.Message.TrimEnd('.')}";
        }
    }

    private static string BalancerVersion(RingSettings ring) => string.Join(' ', OfBalancer.Select(ring.Groups.GetValueOrDefault));
}
