using Connect.Node.Decisions;

namespace Connect.BoardWeb.Data.Decisions;

/// <summary>The properties that imports and merges give to accounts. The others are in <see cref="DecisionProperty"/>.</summary>
public static class AccountProperty
{
    /// <summary>Another account or a group had its name when it was imported, and keeps it. Older imported accounts need no such
    /// row. The value is empty. It sorts before <see cref="DecisionProperty.Name"/>, which <see cref="NameQueries.Shown"/> needs.</summary>
    public const string Homonym = ProfileKinds.Homonym;

    /// <summary>An import has changed its password, address or links. If the subject is the author: those of any accounts. The value
    /// is empty.</summary>
    public const string ImportedSignIn = CredentialKinds.ImportedSignIn;

    /// <summary>The account that it was merged into, as <see cref="DecisionProperty.IdText"/>; empty if that was undone.</summary>
    public const string Merged = AccountKinds.Merged;

    /// <summary>The id of an account that was merged into it. Only for the log and the notification.</summary>
    public const string Received = AccountKinds.Received;

    /// <summary>Its owner has added it to their other account. The value is the id of that one if they gave the password or a link from an
    /// email, and empty for an administrator's code. Earlier reset codes end.</summary>
    public const string Claimed = AccountKinds.Claimed;

    /// <summary>Goes with the ban or demotion of an administrator. Demotions by earlier releases lack it, and stop no program. The value
    /// is empty.</summary>
    public const string AccessEnded = CredentialKinds.AccessEnded;

    /// <summary>It has signed up, and is no member before it confirms an email address (<c>Admission</c>). Empty afterwards.</summary>
    public const string Unconfirmed = AccountKinds.Unconfirmed;

    /// <summary>The reason of the decision that gives the first administrator their role.</summary>
    public const string CreatedTheRing = "created the ring";
}
