using System.Text;
using Connect.Backup.Stores;

namespace Connect.Backup.Restoring;

/// <summary>To whom a restored board sends unless it is silent, without any further setting.</summary>
/// <param name="Webhooks">The host of each one that is on. The rest of its address can be a secret.</param>
/// <param name="PushDevices">The number of devices that get push messages.</param>
internal sealed record Receivers(IReadOnlyList<string> Webhooks, int PushDevices)
{
    public bool AreThere() => Webhooks.Count + PushDevices > 0;

    public static Receivers In(BackupFile backup, CancellationToken cancel)
    {
        Dictionary<string, string?> hooks = [];
        Dictionary<string, bool> devices = [];
        if (!backup.Header.Tables.Any(table => table is { Rows: > 0, Name: "hook" or "push_device" }))
            return new([], 0);
        // Rows come in the order of their ids, and the latest of each key counts.
        backup.Read(
            (table, row) =>
            {
                cancel.ThrowIfCancellationRequested();
                if (table.Name == "hook")
                    hooks[Key("hook_id")] =
                        Text("state") == "on" && Uri.TryCreate(Text("url"), UriKind.Absolute, out var url) ? url.Authority : null;
                else if (table.Name == "push_device")
                    devices[Key("device_id")] = Value("subscription").Length > 0;

                byte[] Value(string column) => row[table.Columns.ToList().IndexOf(column)] ?? [];
                string Key(string column) => Convert.ToHexString(Value(column));
                string Text(string column) => Encoding.UTF8.GetString(Value(column));
            }
        );
        return new([.. hooks.Values.OfType<string>()], devices.Count(device => device.Value));
    }

    /// <summary>Like <c>webhooks to chat.example, and push messages to 3 devices</c>.</summary>
    public string Describe()
    {
        string?[] parts =
        [
            Webhooks.Count > 0 ? $"webhooks to {string.Join(", ", Webhooks.Distinct())}" : null,
            PushDevices > 0 ? $"push messages to {PushDevices:N0} {(PushDevices == 1 ? "device" : "devices")}" : null,
        ];
        return string.Join(", and ", parts.OfType<string>());
    }
}
