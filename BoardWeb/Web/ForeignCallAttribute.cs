namespace Connect.BoardWeb.Web;

/// <summary>Marks calls for clients that were written for another program. They use POST also to read, and can send their token as a
/// password.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class ForeignCallAttribute : Attribute
{
    public bool Writes { get; init; }

    /// <summary>Null for other requests.</summary>
    public static ForeignCallAttribute? Of(HttpContext context) => context.GetEndpoint()?.Metadata.GetMetadata<ForeignCallAttribute>();
}

/// <summary>A service that writes errors as such clients expect them. It goes by paths, because a failed request has no endpoint.</summary>
/// <param name="Failure">Gets the status and the message.</param>
public sealed record ErrorFormat(IReadOnlyList<PathString> Paths, Func<int, string, IResult> Failure)
{
    public static ErrorFormat? Of(HttpContext context) =>
        context.RequestServices.GetServices<ErrorFormat>().FirstOrDefault(f => f.Paths.Any(context.Request.Path.StartsWithSegments));
}
