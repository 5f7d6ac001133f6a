using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Web;

namespace Connect.BoardWeb.Pages;

/// <summary>Explains the 404 of a form whose post was moved, or whose topic was merged. It says only what the sender also learns by
/// opening the old address. For everybody else, the answer stays that of all that does not exist.</summary>
internal static class MovedTarget
{
    private static readonly object AddressKey = new();

    /// <summary>Null unless <see cref="ExplainAsync"/> has found a new place.</summary>
    public static string? AddressIn(HttpContext http) => http.Items[AddressKey] as string;

    /// <summary>Gives the error page the reason and the address, if the <c>id</c> in the address of a form has a new place.</summary>
    public static async Task ExplainAsync(HttpContext http)
    {
        if (!HttpMethods.IsPost(http.Request.Method) || !Guid.TryParse(http.Request.RouteValues["id"] as string, out var id))
            return;
        var places = http.RequestServices.GetRequiredService<MovedPlaces>();
        if (await places.FindShownAsync(id, http.User, http.RequestAborted) is { IsDeleted: false } post)
            Explain(T["NewPlace.OfPost"], post.Address);
        else if (await places.FollowMergeAsync(id, http.User, http.RequestAborted) is { } topic)
            Explain(T["NewPlace.OfTopic"], topic.Address);

        void Explain(string reason, string address)
        {
            http.Items[ErrorResponses.ReasonKey] = reason;
            http.Items[AddressKey] = address;
        }
    }
}
