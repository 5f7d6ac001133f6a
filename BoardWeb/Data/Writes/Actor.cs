using System.Net;
using System.Security.Claims;

namespace Connect.BoardWeb.Data.Writes;

public enum CredentialKind
{
    /// <summary>A guest, or a program without an account.</summary>
    None,
    Session,
    Token,

    /// <summary>An email whose sender is proven.</summary>
    Mail,

    /// <summary>A password, a reset code or a link from an email, before there is a session.</summary>
    Proof,
    Job,
}

/// <summary>How an actor has shown who they are.</summary>
/// <param name="Id">The id of a token, or the lowest id at the start of a session; else the empty id.</param>
public readonly record struct Credential(CredentialKind Kind, Guid Id = default);

/// <summary>Who causes a write. A request, an email or a job names its actor once, where it enters the board. So no action can leave it
/// out, or pass on another one by mistake.</summary>
/// <param name="Account">The account whose rights are used; null for guests and jobs.</param>
public sealed record Actor(Guid? Account, Credential Credential)
{
    /// <summary>The <see cref="Job"/> of an import. Its rows have other authors, and need only the right to import.</summary>
    public const string Import = "import";

    /// <summary>The administrator who made the credential; null if its account did.</summary>
    public Guid? Giver { get; init; }

    /// <summary>The <see cref="Giver"/>, or who made the token with which the session of a program began.</summary>
    public Guid? Maker { get; init; }

    /// <summary>If the giver is a program: who gave it its token.</summary>
    public Guid? Source { get; init; }

    /// <summary>The role that the credential gives; empty without one.</summary>
    public string Role { get; init; } = "";

    /// <summary>Where the request came from; null for emails and jobs. It is not stored.</summary>
    public IPAddress? Address { get; init; }

    /// <summary>The request's <c>User-Agent</c>.</summary>
    public string? Browser { get; init; }

    /// <summary>The giver acts in the name of a person.</summary>
    public bool IsDelegated { get; init; }

    /// <summary>Who is responsible.</summary>
    public Guid? Real => IsDelegated ? Giver ?? Account : Account;

    /// <summary>The name of the job or the import; null for other actors.</summary>
    public string? Job { get; init; }

    /// <summary>Whose rights the rows need. Null for jobs, which only carry out what was decided before.</summary>
    public ClaimsPrincipal? User { get; init; }

    /// <summary>A second account that they have shown to be theirs, in order to merge it; null if there is none.</summary>
    public Guid? Claimed { get; init; }

    /// <summary>They agree that existing words get further readers. That replaces no right.</summary>
    public bool AllowsMoreReaders { get; init; }

    /// <summary>They undo something, so the words in their rows are earlier ones, which were written for the readers of then.</summary>
    public bool Undoes { get; init; }

    public static Actor OfJob(string name) => new(null, new(CredentialKind.Job)) { Job = name };

    /// <summary>Applies to all writes of the calling method and of those that it calls, until the result is disposed.</summary>
    public ActorScope Begin() => new(this);
}

/// <summary>The time during which writes have one actor.</summary>
public sealed class ActorScope : IDisposable
{
    private static readonly AsyncLocal<Actor?> Named = new();

    private readonly Actor? _outer = Named.Value;

    /// <param name="actor">With null, nothing can be written.</param>
    public ActorScope(Actor? actor) => Named.Value = actor;

    /// <exception cref="InvalidOperationException">Nobody has named an actor.</exception>
    public static Actor Current =>
        Named.Value ?? throw new InvalidOperationException("This write has no actor. Background work begins with Actor.OfJob.");

    /// <summary>Sets <see cref="Actor.AllowsMoreReaders"/> until the result is disposed. False changes nothing.</summary>
    public static ActorScope? AllowMoreReaders(bool isAllowed) => isAllowed ? new(Current with { AllowsMoreReaders = true }) : null;

    /// <summary>Sets <see cref="Actor.Undoes"/> until the result is disposed.</summary>
    public static ActorScope Undo() => new(Current with { Undoes = true });

    public void Dispose() => Named.Value = _outer;
}
