using System.Net.Http.Json;
using System.Text.Json;
using Connect.Backup.Format;
using Connect.BoardWeb.Tests.Stage;
using Connect.Cli.Local;
using Connect.Node.Security;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Tests.Compatibility;

/// <summary>The files that <see cref="Recording.ReleaseRecording"/> wrote with the programs of a release. They never change.</summary>
internal sealed record StoredRelease(string Commit)
{
    public const string Words = "the backup of a release";

    /// <summary>The backup has only test data, so its key can be cheap to compute.</summary>
    public static Passphrase Passphrase => new(Words) { WorkFactor = 10 };

    public string Folder => Path.Combine(Programs.Repository, "BoardWeb.Tests", "Compatibility", Commit);

    /// <summary>Only the previous release keeps this file and <see cref="ExamplesFile"/>.</summary>
    public string InterfacesFile => Path.Combine(Folder, "interfaces.txt");

    /// <summary>The examples of its docs/api.md.</summary>
    public string ExamplesFile => Path.Combine(Folder, "api-examples.sh");

    public string BackupFile => Path.Combine(Folder, "backup.age");

    /// <summary>A full backup of the empty board, and pieces with all later rows.</summary>
    public string Target => Path.Combine(Folder, "target");

    /// <summary>The variables and the command on the recovery sheet of <see cref="Target"/>.</summary>
    public string SheetFile => Path.Combine(Folder, "sheet.txt");

    public string ExportFile => Path.Combine(Folder, "export.jsonl");

    public string BoardFile => Path.Combine(Folder, "board.json");

    public RecordedBoard Board => JsonSerializer.Deserialize<RecordedBoard>(File.ReadAllText(BoardFile))!;

    public string SettingsFile => Path.Combine(Folder, "ring-settings.json");

    public RecordedSettings Settings => JsonSerializer.Deserialize<RecordedSettings>(File.ReadAllText(SettingsFile))!;

    public RingSettingsFile SealedSettings => new(new NodeSettings { StateFolder = Folder });
}

/// <summary>What the users of a recorded board know.</summary>
/// <param name="Token">The administrator's token.</param>
/// <param name="Member">A person with a password and a second factor, who takes part in <paramref name="Conversation"/>.</param>
/// <param name="Answers">The answers of the API to the administrator, by address.</param>
/// <param name="Files">The SHA-256 of public files, by address.</param>
internal sealed record RecordedBoard(
    string Token,
    string Member,
    string SecondFactor,
    Guid Conversation,
    Guid PrivateTopic,
    Dictionary<string, JsonElement> Answers,
    Dictionary<string, string> Files
)
{
    /// <summary>The first post of the conversation and of the private topic.</summary>
    public const string PrivateText = "Not for everybody";

    /// <summary>Pages that guests do not find.</summary>
    public List<string> Hidden { get; init; } = [];

    /// <summary>Answers that need rows which only the backup has.</summary>
    public List<RecordedCall> Calls { get; init; } = [];

    /// <summary>What only pages show. They need the backup too.</summary>
    public List<RecordedPage> Pages { get; init; } = [];

    /// <summary>It has imported the <see cref="Recording.SampleForum"/>.</summary>
    public bool HasForum { get; init; }
}

/// <summary>A stored text on a page.</summary>
/// <param name="ForStaff">The administrator sees it, and a guest does not.</param>
internal sealed record RecordedPage(string Address, string Text, bool ForStaff = false);

/// <summary>A request without a body, and its answer.</summary>
/// <param name="Token">Null for a guest.</param>
/// <param name="Request">A method and an address.</param>
internal sealed record RecordedCall(string? Token, string Request)
{
    /// <summary>The end of the ban on which the answer depends; null if it lasts.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>The status, the target of a redirect, and the JSON of a success. The words of errors may change.</summary>
    public JsonElement Answer { get; init; }

    /// <summary>The same request with the answer of this board.</summary>
    public async Task<RecordedCall> SendAsync(BoardNode node)
    {
        using var http = node.Client(Token);
        using var request = new HttpRequestMessage(new(Request.Split(' ')[0]), Request.Split(' ')[1]);
        using var answer = await http.SendAsync(request);
        JsonElement? body = answer.IsSuccessStatusCode ? await answer.Content.ReadFromJsonAsync<JsonElement>() : null;
        var (status, location) = ((int)answer.StatusCode, answer.Headers.Location);
        return this with
        {
            Answer = JsonSerializer.SerializeToElement(
                new
                {
                    status,
                    location,
                    body,
                }
            ),
        };
    }
}

/// <summary>What the recorded settings of the ring mean.</summary>
/// <param name="Key">The cluster key with which they are sealed.</param>
internal sealed record RecordedSettings(byte[] Key, JsonElement Meaning)
{
    /// <summary>The name in their certificate.</summary>
    public const string Host = "board.example";

    public static JsonElement MeaningOf(RingSettings ring)
    {
        var parts = OptionalSettings.Of(ring);
        return JsonSerializer.SerializeToElement(
            new
            {
                Version = ring.Version(),
                parts.Mail,
                parts.Inbox,
                parts.Files,
                parts.SignIn,
                parts.TrustedProxies,
                parts.AlertAddresses,
                parts.AlertAfterSeconds,
                parts.AlertPingUrl,
                parts.Faults,
                Backup = BackupSettings.In(ring).Variables(),
                BackupDays = BackupSettings.In(ring).Keep,
                Acme = AcmeSettings.In(ring),
                Certificate = RingCertificate.In(ring, Host)?.Chain,
            }
        );
    }
}
