using Connect.BoardWeb.Data.Settings;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Moderation;

/// <summary>A board for members only has an open sign-up only if a provider's rule admits its people, or if somebody chose that.</summary>
public static class ClosedSignUp
{
    /// <summary>The changes, and the switch to approval if they would lead to <see cref="BoardSettings.AdmitsStrangers"/>.</summary>
    public static IReadOnlyList<Change> With(IReadOnlyList<Change> changes, BoardSettings board)
    {
        var values = new Dictionary<string, string>();
        foreach (var change in changes.Where(change => change.Subject == BoardSettings.Subject))
            values[change.Property] = change.Value;
        if (board.SignUp != SignUpPolicy.Everybody || board.AdmitsStrangers || values.ContainsKey(EntryKinds.SignUp))
            return changes;
        var isClosed = values.TryGetValue(EntryKinds.MembersOnly, out var value) ? value.Length > 0 : board.Entry.MembersOnly;
        var isChosen = board.Entry is { MembersOnly: true, IsSignUpChosen: true };
        var hasRule =
            board.Providers.Decisions.Any(rule => !values.ContainsKey(rule.Property))
            || values.Any(each => each.Value.Length > 0 && DecisionKinds.Of(each.Key)?.Name == ProviderKinds.OfRequirements);
        return isClosed && !isChosen && !hasRule
            ? [.. changes, new(BoardSettings.Subject, EntryKinds.SignUp, nameof(SignUpPolicy.Approval))]
            : changes;
    }
}
