using System.Text.Json;
using Connect.Cli.Backup;
using Connect.Cli.Local;

namespace Connect.BoardWeb.Tests.Compatibility;

/// <summary>The files that <see cref="ReleaseRecording"/> wrote with the programs of a release. They are never changed.</summary>
internal sealed record StoredRelease(string Commit)
{
    /// <summary>The backup has only test data, so its key can be cheap to compute.</summary>
    public static Passphrase Passphrase => new("the backup of a release") { WorkFactor = 10 };

    public string Folder => Path.Combine(Programs.Repository, "BoardWeb.Tests", "Compatibility", Commit);

    public string InterfacesFile => Path.Combine(Folder, "interfaces.txt");

    public string BackupFile => Path.Combine(Folder, "backup.age");

    public string ExportFile => Path.Combine(Folder, "export.jsonl");

    public string BoardFile => Path.Combine(Folder, "board.json");

    public RecordedBoard Board => JsonSerializer.Deserialize<RecordedBoard>(File.ReadAllText(BoardFile))!;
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
}
