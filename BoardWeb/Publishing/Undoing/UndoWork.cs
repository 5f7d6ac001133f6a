using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;

namespace Connect.BoardWeb.Publishing.Undoing;

/// <summary>The order of a rewind. Places close before anything returns to them, and open last. So a rewind that stops halfway shows
/// nothing to the wrong readers.</summary>
public enum UndoStage
{
    Closing,
    Topics,
    Posts,
    Moves,
    Opening,
}

/// <summary>What a step will write. All steps are planned before the first one writes, so that the question comes first.</summary>
/// <param name="isAllowed">The user has confirmed the question of <see cref="MoreReaders"/>.</param>
public sealed class UndoWork(ModerationPlan plan, ClaimsPrincipal user, string reason, bool isAllowed, IServiceProvider services)
{
    /// <summary>Rows that can share a transaction with those of other steps.</summary>
    public ModerationPlan Plan => plan;

    /// <summary>Calls of writers that have their own transactions.</summary>
    public List<Func<Task<Outcome>>> Calls { get; } = [];

    /// <summary>Calls before all stages, for the part of a step that only takes readers away.</summary>
    public List<Func<Task<Outcome>>> FirstCalls { get; } = [];

    public ClaimsPrincipal User => user;

    public Guid By => Identity.AccountOf(user)!.Value;

    public string Reason => reason;

    public bool IsAllowed => isAllowed;

    /// <summary>Null for the first stage, or the last one if the step has a question.</summary>
    public UndoStage? Stage { get; set; }

    public void AddsRights(string question) => plan.Ask(MoreReaders.OfRights(question));

    public TService Service<TService>()
        where TService : notnull => services.GetRequiredService<TService>();
}
