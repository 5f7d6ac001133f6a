using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation.Spam;
using Connect.Node.Files;

namespace Connect.BoardWeb.Moderation;

/// <summary>What happens to a new post.</summary>
/// <param name="Refusal">Why it is not saved; null if it is.</param>
/// <param name="HeldFor">Why it is held for review, as <see cref="Approval.Value"/>; null if everybody can see it at once.</param>
public readonly record struct ReviewResult(Refusal? Refusal, string? HeldFor);

/// <summary>Applies the word list, the rules against spam, and the limits for new members, mentions and text per day: a text is
/// published, held for review or refused. None of them applies to moderators. Ambiguous mentions are refused for everybody.</summary>
/// <remarks>Every text that a member can put before others passes this class. <c>GuardedTextTests</c> lists them.</remarks>
public sealed class ReviewPolicy(WordList words, NewMembers members, TextQuota quota, GroupMentions mentions, SpamReview spam)
{
    /// <summary>The place of a text that is in no channel, such as a profile.</summary>
    public static TextPlace OnBoard(Audience readers = Audience.Everybody) => new(Channel: Guid.Empty, Audience: readers);

    /// <param name="title">The title of a new topic; null for a reply.</param>
    /// <exception cref="Node.Database.DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<ReviewResult> ReviewPostAsync(
        ClaimsPrincipal user,
        string? title,
        string body,
        CancellationToken cancel,
        TextPlace place = default
    )
    {
        if (await mentions.WhyAmbiguousAsync(user, "", body, cancel) is { } ambiguous)
            return new(ambiguous, null);
        if (await mentions.WhyTooManyAsync(user, "", body, cancel) is { } tooMany)
            return new(tooMany, null);
        if (user.May(Right.SkipReview))
            return default;
        var listed = await words.InAsync(cancel, title, body);
        if (await WhyNotAsync(user, listed, body, before: null, cancel) is { } refusal)
            return new(refusal, null);
        if (FirstOf(listed, WordEffect.Wait) is { } word)
            return new(null, Approval.OfWord(word.Text));
        if (await members.IsHeldAsync(user, cancel))
            return new(null, Approval.OfNewMember);
        return new(null, await spam.WhyHeldAsync(user, place, title, body, cancel));
    }

    /// <summary>The post is already public, so an edit cannot be held for review. It is refused instead.</summary>
    /// <param name="before">The current text. Its listed words were reviewed before.</param>
    /// <returns>Null if the edit is accepted.</returns>
    /// <exception cref="Node.Database.DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<Refusal?> ReviewEditAsync(
        ClaimsPrincipal user,
        string before,
        string body,
        CancellationToken cancel,
        TextPlace place = default
    )
    {
        if (await mentions.WhyAmbiguousAsync(user, before, body, cancel) is { } ambiguous)
            return ambiguous;
        if (await mentions.WhyTooManyAsync(user, before, body, cancel) is { } tooMany)
            return tooMany;
        if (user.May(Right.SkipReview))
            return null;
        var listed = await words.InAsync(cancel, body);
        if (await WhyNotAsync(user, listed, body, before, cancel) is { } refusal)
            return refusal;
        if (await members.IsHeldAsync(user, cancel))
            return Refusal.OfBody(T["EditOfNewMember"]);
        return listed.Count > 0 && FirstOf(listed.Except(await words.InAsync(cancel, before)), WordEffect.Wait) is { } word
            ? Refusal.OfBody(T["EditBringsWord", word.Text])
            : await spam.WhyNotEditAsync(user, place, before, body, cancel);
    }

    /// <summary>The only rule for a text that no review applies to.</summary>
    public Task<Refusal?> WhyTooManyMentionsAsync(ClaimsPrincipal user, string body, CancellationToken cancel) =>
        mentions.WhyTooManyAsync(user, "", body, cancel);

    /// <summary>As <see cref="ReviewEditAsync"/>, for an edit that only ticks tasks. It adds no words, but shows the user's name.</summary>
    public async Task<Refusal?> ReviewTickAsync(ClaimsPrincipal user, string body, CancellationToken cancel)
    {
        if (user.May(Right.SkipReview))
            return null;
        return await members.IsHeldAsync(user, cancel) ? Refusal.OfBody(T["EditOfNewMember"]) : quota.Add(user, body);
    }

    /// <summary>Why the user cannot show a text that is no part of a post; null if they can. It cannot be held for review, so every listed
    /// word refuses it.</summary>
    /// <param name="place">With the default, only the word list applies.</param>
    /// <param name="message">Makes the error from the listed word; null for that of posts.</param>
    public async Task<string?> FaultAsync(
        ClaimsPrincipal user,
        string? text,
        TextPlace place,
        CancellationToken cancel,
        Func<string, string>? message = null
    )
    {
        if (string.IsNullOrWhiteSpace(text) || user.May(Right.SkipReview))
            return null;
        if (await words.InAsync(cancel, text) is [var word, ..])
            return message?.Invoke(word.Text) ?? T["WordRefused", word.Text];
        return await spam.WhyNotEditAsync(user, place, "", text, cancel) is null ? null : T["Spam.TextRefused"];
    }

    /// <summary>As <see cref="FaultAsync"/>, for a name or a title.</summary>
    public Task<string?> NameFaultAsync(ClaimsPrincipal user, string? name, TextPlace place, CancellationToken cancel) =>
        FaultAsync(user, name, place, cancel, word => T["WordRefusedInTitle", word]);

    /// <summary>As <see cref="FaultAsync"/>, for the reason of a change. It stands with a post, so the limits for new members apply too,
    /// except to moderators of a channel.</summary>
    public async Task<string?> ReasonFaultAsync(ClaimsPrincipal user, string? reason, TextPlace place, CancellationToken cancel)
    {
        var fault = await FaultAsync(user, reason, place, cancel, word => T["WordRefusedInReason", word]);
        if (fault is not null || string.IsNullOrWhiteSpace(reason) || user.MaySomewhere(Right.Review))
            return fault;
        return await members.IsHeldAsync(user, cancel)
            ? T["EditOfNewMember"]
            : (await members.WhyNotAsync(user, "", reason, isNew: false, cancel))?.Reason;
    }

    /// <summary>The reason to save with a change that must not fail because of it, such as a deletion; null if it is left out. An invalid
    /// one is returned, because the caller refuses it.</summary>
    public async Task<string?> ReasonAsync(ClaimsPrincipal user, string? reason, TextPlace place, CancellationToken cancel) =>
        PostRules.Reason(reason) is not null || await ReasonFaultAsync(user, reason, place, cancel) is null ? reason : null;

    /// <summary>As <see cref="FileRules.Name"/>. A name with a listed word keeps only its ending.</summary>
    public async Task<string> FileNameAsync(ClaimsPrincipal user, string? sent, FileKind kind, CancellationToken cancel)
    {
        var name = FileRules.Name(sent, kind);
        return await FaultAsync(user, name, default, cancel) is null ? name : FileRules.Name(Path.GetExtension(name), kind);
    }

    private async Task<Refusal?> WhyNotAsync(
        ClaimsPrincipal user,
        IReadOnlyList<ListedWord> listed,
        string body,
        string? before,
        CancellationToken cancel
    )
    {
        if (FirstOf(listed, WordEffect.Refuse) is { } word)
            return Refusal.OfBody(T["WordRefused", word.Text]);
        if (await members.WhyTooManyAsync(user, await mentions.ReachAsync(user, before ?? "", body, cancel), cancel) is { } tooMany)
            return Refusal.OfBody(tooMany);
        // An edit that mentions further people notifies them as a new post does.
        var isNew = before is null || GroupMentions.AddedTo(before, body).Count > 0;
        return await members.WhyNotAsync(user, before ?? "", body, isNew, cancel)
            ?? await mentions.WhyNotAsync(user, before ?? "", body, cancel)
            ?? quota.Add(user, body);
    }

    private static ListedWord? FirstOf(IEnumerable<ListedWord> listed, string effect) => listed.FirstOrDefault(w => w.Effect == effect);
}
