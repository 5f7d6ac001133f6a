namespace Connect.BoardWeb.Web;

/// <summary>Marks a page that all guests see alike, so that <see cref="GuestPageCache"/> can keep it.</summary>
[AttributeUsage(AttributeTargets.Class)]
public sealed class GuestPageAttribute : Attribute
{
    /// <summary>False if <see cref="IGuestPageVersions"/> does not know all that it shows. Then it only gets a tag.</summary>
    public bool IsKept { get; set; } = true;
}

/// <summary>Knows what the pages for guests show.</summary>
public interface IGuestPageVersions
{
    /// <summary>The version of the requested page. It equals an earlier one if nothing on the page has changed since. Changes through this
    /// node count at once, those from other nodes after at most a second.</summary>
    /// <exception cref="Node.Database.DatabaseUnavailableException">The server did not answer in time.</exception>
    ValueTask<object> NowAsync(HttpContext context);
}
