using Connect.Node.Settings;

namespace Connect.Backup.Restoring;

/// <summary>What a restore tells besides the rows. Other tools read it: properties can be added, not renamed or removed.</summary>
/// <param name="Ring">The ring whose backup it is.</param>
internal sealed record RestoreNotes(string Ring)
{
    /// <summary>The rings that were restored from it, and have backups in the same place.</summary>
    public IReadOnlyList<string> NewerRings { get; init; } = [];

    /// <summary>The ring that the operator named, if the restore has taken its successor; otherwise null.</summary>
    public string? Instead { get; init; }

    /// <inheritdoc cref="RingChoice.PassedOver"/>
    public IReadOnlyList<string> PassedOver { get; init; } = [];

    /// <summary>The backups were still changing during the restore.</summary>
    public bool OldRingWrites { get; init; }

    /// <summary>The restored board sends nothing.</summary>
    public bool Silent { get; init; }

    /// <summary>Null for a trial.</summary>
    public Receivers? Receivers { get; init; }

    /// <summary>The groups of settings that were taken over; null without <c>--take-over</c>.</summary>
    public IReadOnlyList<string>? Settings { get; init; }

    /// <summary>What the operator must still do after <c>--take-over</c>, in sentences.</summary>
    public IReadOnlyList<string> ToDo { get; init; } = [];

    /// <summary>Lines for people.</summary>
    /// <param name="options">What a command needs to reach the restored board, with a space before it.</param>
    public IEnumerable<string> Describe(string options)
    {
        if (Instead is not null)
            yield return $"The ring {Instead} was replaced by the ring {Ring}. This is that board. For the older one, use --ignore-newer.";
        foreach (var other in PassedOver)
            yield return $"Warning: the replaced ring {other} ran beside this one, which lacks the posts that it took meanwhile. "
                + $"To read them, restore with --ring {other} --copy.";
        if (NewerRings.Count > 0)
            yield return $"Warning: {AboutNewer(Ring, NewerRings)}";
        if (Receivers is null)
            yield break;
        if (Settings is null)
        {
            yield return "The old ring's settings were not applied, because --take-over was not given. "
                + "For the real board, set up backups, email, the mailbox, sign-in providers and DNS again.";
            yield return $"{(OldRingWrites ? "The original still writes backups. " : "")}This board is a copy that sends nothing: "
                + "no emails, webhooks, push messages or alerts. If it is the real board and the original is off, run:";
            yield return $"  connect settings unset {RingSettings.Silent}{options}";
            yield break;
        }
        if (Receivers.AreThere())
            yield return $"The board sends {Receivers.Describe()}, also for events that were still waiting. "
                + $"To make it send nothing, run: connect settings set {RingSettings.Silent}=true{options}";
        yield return $"The board takes over these settings of the old ring: {string.Join(", ", Settings.DefaultIfEmpty("none"))}. "
            + "What you had already set on the new ring stays.";
        yield return "Left to do:";
        foreach (var step in ToDo)
            yield return $"  - {step}";
    }

    public static string AboutNewer(string ring, IReadOnlyList<string> newer) =>
        $"The ring {ring} was restored before, and lacks all that was written on the newer board. "
        + $"To get that board, restore with {string.Join(" or ", newer.Select(one => $"--ring {one}"))}, "
        + "and with its own recovery sheet if it has one.";
}
