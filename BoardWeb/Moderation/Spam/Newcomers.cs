using Connect.BoardWeb.Accounts.Screening;
using Connect.BoardWeb.Data.Rows;
using Connect.Node.Database;

namespace Connect.BoardWeb.Moderation.Spam;

/// <summary>Says to whom the rules against spam apply: people who have signed up by themselves, for their first days and posts.</summary>
public sealed class Newcomers(SignUps signUps, NewMembers members, RowDates dates, TimeProvider time)
{
    public const int Days = 14,
        Posts = 3,
        PostsToVouch = 10;

    /// <summary>The sign-up of a newcomer; null for everybody else.</summary>
    /// <param name="post">Their age counts at the time of this post; null for now.</param>
    public async ValueTask<SignUp?> FindAsync(Guid account, Guid? post, CancellationToken cancel) =>
        await signUps.OfAsync(account, cancel) is { } signUp
        && (IsYoung(account, post) || !await members.HasPublishedAsync(account, Posts, cancel))
            ? signUp
            : null;

    /// <summary>Saves a query for each of these accounts.</summary>
    public Task PrepareAsync(IEnumerable<Guid> accounts, CancellationToken cancel) => signUps.OfAsync(accounts, cancel);

    public async Task<bool> IsLongStandingAsync(Guid account, CancellationToken cancel) =>
        !IsYoung(account, null) && await FindAsync(account, null, cancel) is null;

    /// <summary>Whether newcomers may repeat what this member writes. An account that has only waited must not open the way for a
    /// wave.</summary>
    public async Task<bool> VouchesAsync(Guid member, CancellationToken cancel) =>
        await signUps.OfAsync(member, cancel) is null || await members.HasPublishedAsync(member, PostsToVouch, cancel);

    /// <summary>True if further posts of this author cannot change how far the board trusts this one.</summary>
    public async Task<bool> IsSettledAsync(Guid author, Guid post, CancellationToken cancel) =>
        IsYoung(author, post) || await VouchesAsync(author, cancel);

    /// <summary>False on a board whose people were all invited, imported or created by programs.</summary>
    public ValueTask<bool> CanExistAsync(CancellationToken cancel) => signUps.AnyAsync(cancel);

    private bool IsYoung(Guid account, Guid? post) =>
        (post is { } id ? Uuid7.TimeOf(id) : time.GetUtcNow()) - Uuid7.TimeOf(dates.Of(account)) < TimeSpan.FromDays(Days);
}
