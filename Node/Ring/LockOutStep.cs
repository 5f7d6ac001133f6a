namespace Connect.Node.Ring;

/// <summary>The answer to <c>GET /v1/lock-out</c>.</summary>
/// <param name="Doing">The current step in words; null if no lock-out is running.</param>
public sealed record LockOutStep(string? Doing);
