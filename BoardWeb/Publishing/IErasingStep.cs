namespace Connect.BoardWeb.Publishing;

/// <summary>What a feature does before posts are erased, while their rows can still be read. It registers it as a service.</summary>
public interface IErasingStep
{
    /// <summary>A failed erasure is repeated, so a second call must add nothing.</summary>
    /// <param name="by">Who erases them; the empty id for the closing of an account.</param>
    Task BeforeAsync(IReadOnlyCollection<Guid> erased, Guid by, CancellationToken cancel);
}
