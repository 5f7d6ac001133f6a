namespace Connect.BoardWeb.Forum.Posts;

/// <summary>A detail from an <see cref="IPostPart"/> that changes how pages show the text of its post.</summary>
public interface ITextDetail
{
    /// <summary>It must read nothing but the detail and the language.</summary>
    string ApplyTo(string html);
}

/// <summary>The detail of a post on a page that cannot change its text, such as that of a report.</summary>
public sealed record FixedPostText;
