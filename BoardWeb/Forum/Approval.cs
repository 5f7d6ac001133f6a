using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Forum;

/// <summary>
/// The review status of a post, or of a topic with its first post. It is the latest decision with the property <see
/// cref="DecisionProperty.Review"/>. The first decision is saved in the same transaction as the post, so the post is never visible before
/// its review.
/// </summary>
/// <param name="Id">The id of the decision.</param>
/// <param name="Value">One of <see cref="Approved"/>, <see cref="Rejected"/>, <see cref="OfNewMember"/> and <see cref="OfWord"/>.</param>
/// <param name="Reason">The moderator's reason; may be empty.</param>
public sealed record Approval(Guid Id, string Value, string Reason)
{
    /// <summary>Approved: everybody can see it.</summary>
    public const string Approved = PostKinds.Approved;

    /// <summary>Rejected: only the author and moderators can see it.</summary>
    public const string Rejected = PostKinds.Rejected;

    /// <summary>Stands for a <see cref="Data.Removal"/> of its author, and is never stored. Only moderators can see it.</summary>
    public const string Removed = "removed";

    /// <summary>A note for staff.</summary>
    public const string ForStaff = PostKinds.ForStaff;

    /// <summary>Held for review because two nodes gave it different private places. Only moderators of the board can see it, because it
    /// can have an edit from either place.</summary>
    public const string Disputed = PostKinds.Disputed;

    /// <summary>The prefix of values that mean "held for review". The reason follows.</summary>
    public const string Waiting = PostKinds.Waiting;

    /// <summary>Held because the author is a new member.</summary>
    public const string OfNewMember = Waiting + "new";

    /// <summary>Held because it may be spam (docs/use/spam.md). Only a post with <see cref="OfReports"/> was public before.</summary>
    public const string OfRepeatedText = PostKinds.Suspect + "text",
        OfRepeatedLink = PostKinds.Suspect + "link",
        OfReports = PostKinds.Suspect + "reports",
        OfNetwork = PostKinds.Suspect + "network",
        OfChecker = PostKinds.Suspect + "akismet",
        OfNoCheck = PostKinds.Suspect + "unchecked";

    private const string BeforeWord = PostKinds.BeforeWord;

    /// <summary>An SQL condition: the decision <c>d</c> holds its subject for review, and no later one has replaced it.</summary>
    internal static readonly string IsWaiting =
        $"d.property = '{DecisionProperty.Review}' AND (d.value LIKE '{Waiting}%' OR d.value = '{Disputed}') "
        + $"AND {RowOrder.Decisions.IsLatest("d")}";

    /// <summary>An SQL condition: the decision publishes its subject for the first time. A post that was only disputed is not new.
    /// The first post of a held topic has no earlier review.</summary>
    /// <param name="d">A constant, never input.</param>
    internal static string IsFirst(string d) =>
        $"""
            {d}.property = '{DecisionProperty.Review}' AND {d}.value = '{Approved}' AND (
              SELECT COUNT(*) = 0 OR (SUM(b.value IN ('{Approved}', '{OfReports}')) = 0 AND SUM(b.value <> '{Disputed}') > 0)
              FROM decision b FORCE INDEX (by_subject)
              WHERE b.subject_id = {d}.subject_id AND b.property = '{DecisionProperty.Review}' AND {RowOrder.IsAfter($"{d}.id", "b.id")})
            """;

    /// <summary>Held because it contains this word of the word list.</summary>
    public static string OfWord(string word) => BeforeWord + word;

    /// <summary>The listed word; null if the post is not held because of a word.</summary>
    public static string? WordOf(string value) =>
        value.StartsWith(BeforeWord, StringComparison.Ordinal) ? value[BeforeWord.Length..] : null;

    public static bool Waits(string value) => value.StartsWith(Waiting, StringComparison.Ordinal);

    /// <summary>It waits for its first review, or a review has rejected it. Its author can see it.</summary>
    public static bool IsOfReview(string value) => value == Rejected || Waits(value);

    /// <summary>It is not public: it is held, rejected, removed, or for moderators.</summary>
    public bool IsHeld => Value != Approved;

    public bool IsRejected => Value == Rejected;

    public bool IsRemoved => Value == Removed;

    public bool IsDisputed => Value == Disputed;

    /// <summary>No review gives this value, so none can publish the post. Its author sees it only as a moderator.</summary>
    public bool IsForModerators => IsHeld && !IsRemoved && !IsDisputed && !IsOfReview(Value);
}
