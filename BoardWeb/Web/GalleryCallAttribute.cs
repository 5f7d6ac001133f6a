namespace Connect.BoardWeb.Web;

/// <summary>Marks the three calls for existing gallery clients (docs/gallery.md). They use POST also to read, can send their token as a
/// password, and get errors in a format of their own.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class GalleryCallAttribute : ForeignCallAttribute
{
    /// <summary>Also true after an error, or for a wrong method, when the request has no endpoint.</summary>
    public static bool HasPath(HttpRequest request) =>
        request.Path.StartsWithSegments("/api/upload")
        || request.Path.StartsWithSegments("/api/list_keys")
        || request.Path.StartsWithSegments("/api/key");

    /// <summary>An error as these clients expect it.</summary>
    public static IResult Failure(int status, string message) =>
        Results.Json(new { success = "false", error = new { code = status, message } }, statusCode: status);
}
