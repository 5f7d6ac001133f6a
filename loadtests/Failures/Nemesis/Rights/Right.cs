namespace Connect.LoadTests.Failures.Nemesis.Rights;

/// <summary>A request of the administrator that changes something.</summary>
/// <param name="Path">Below <c>/api/v1</c>.</param>
public sealed record ApiChange(HttpMethod Method, string Path, object? Body = null);

/// <summary>Something that a token can do until it is revoked. It is granted only once, so it must never be in force again.</summary>
/// <param name="Name">What it is, and where it comes from.</param>
/// <param name="Path">Below <c>/api/v1</c>. A GET succeeds only while the right is in force.</param>
/// <param name="Token">The token for that request.</param>
public sealed record Right(string Name, string Path, string Token)
{
    /// <summary>The request that revokes it.</summary>
    public required ApiChange Revocation { get; init; }

    /// <summary>The statement that ends it instead.</summary>
    public required string Deletion { get; init; }

    /// <summary>A change of it was answered with 202, and can be lost with a disk.</summary>
    public bool IsPending { get; init; }
}
