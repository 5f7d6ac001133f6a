using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>Tells people that somebody else can act in their name, has warned them, or has made them staff. These notifications are
/// read from the moderation log, so nothing is logged without being told.</summary>
public static class AccountNotices
{
    /// <summary>An SQL condition: the decision <c>d</c> is such a notice for <c>@me</c>. A withdrawal replaces its warning.</summary>
    internal static readonly string IsMine = $"""
        d.subject_id = @me AND d.property IN ('{DecisionProperty.Token}', '{DecisionProperty.Reset}', '{DecisionProperty.Imported}',
          '{AccountProperty.Merged}', '{AccountProperty.Received}', '{StaffProperty.Warned}', '{DecisionProperty.Role}')
          AND (d.value <> '' OR d.property <> '{AccountProperty.Merged}')
          AND (d.value IN ('{Roles.Moderator}', '{Roles.Administrator}') OR d.property <> '{DecisionProperty.Role}')
          AND (d.property <> '{StaffProperty.Warned}' OR NOT EXISTS (SELECT 1 FROM decision w
            WHERE w.subject_id = @me AND w.property = '{StaffProperty.Warned}' AND UNHEX(w.value) = d.id AND {ValidId.Is("w.id")}))
          AND (d.author_id <> @me OR d.property = '{DecisionProperty.Token}') AND d.node <> {ImportedRow.Origin} AND {ValidId.Is("d.id")}
        """;

    /// <summary>An SQL condition: the notice <c>d</c> is no good news, so a program must not mark it as seen.</summary>
    internal const string IsForOwner =
        $"d.property <> '{DecisionProperty.Role}' AND (d.value = '' OR d.property <> '{StaffProperty.Warned}')";

    /// <summary>What happened, in the reader's language.</summary>
    public static string TextOf(string property, string? by) =>
        property switch
        {
            DecisionProperty.Token => T["Decided.Token", by],
            DecisionProperty.Reset => T["Decided.Reset", by],
            AccountProperty.Merged => T["Decided.AccountMerged", by],
            AccountProperty.Received => T["Decided.AccountReceived", by],
            _ => T["Decided.Imported", by],
        };

    /// <summary>The page where the owner can check it.</summary>
    public static string AddressOf(Decision decision) =>
        decision.Property switch
        {
            DecisionProperty.Token => "/account/tokens",
            DecisionProperty.Reset => "/account/sessions",
            _ => $"/u/{decision.Subject}",
        };
}
