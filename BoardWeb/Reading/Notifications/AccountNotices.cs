using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>Tells people that somebody else can act in their name, or has warned them. These notifications are read from the moderation
/// log, so nothing is logged without being told.</summary>
public static class AccountNotices
{
    /// <summary>An SQL condition: the decision <c>d</c> is such a notice for <c>@me</c>.</summary>
    internal static readonly string IsMine = $"""
        d.subject_id = @me AND d.property IN ('{DecisionProperty.Token}', '{DecisionProperty.Reset}', '{DecisionProperty.Imported}',
          '{AccountProperty.Merged}', '{AccountProperty.Received}', '{StaffProperty.Warned}')
          AND (d.value <> '' OR d.property <> '{AccountProperty.Merged}') AND (d.value = '' OR d.property <> '{StaffProperty.Warned}')
          AND (d.author_id <> @me OR d.property = '{DecisionProperty.Token}') AND d.node <> {ImportedRow.Origin} AND {ValidId.Is("d.id")}
        """;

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
