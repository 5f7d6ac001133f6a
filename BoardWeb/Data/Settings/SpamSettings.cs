using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Data.Settings;

/// <summary>The part of the <see cref="BoardSettings"/> that keeps spam out (docs/use/spam.md).</summary>
/// <param name="HasRules">Repeated and reported posts of newcomers are held, and the staff is told of many sign-ups.</param>
/// <param name="AkismetKey">Encrypted; null while Akismet is off.</param>
public readonly record struct SpamSettings(bool HasRules, bool BlocksThrowaway, bool AsksStopForumSpam, string? AkismetKey)
{
    public static SpamSettings Of(SubjectState state) =>
        new(
            state.Text(SpamKinds.Rules) is { } chosen ? chosen != SpamKinds.Off : state.Text(EntryKinds.Founded) is not null,
            state.Is(SpamKinds.Throwaway),
            state.Is(SpamKinds.StopForumSpam),
            state.Text(SpamKinds.Akismet)
        );
}
