using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Languages;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Renders posts for pages and live streams. All readers of a language share the result, until something in it changes.</summary>
public sealed class PostHtml(IServiceProvider services, Avatars avatars, TimeProvider time, ILoggerFactory log)
{
    /// <summary>32 MiB: about 5,000 usual posts.</summary>
    private const int MaxBytes = 32 << 20;

    private readonly BoundedCache<(Guid Post, int? Number, string Language), Card> _known = new(MaxBytes, time);

    /// <param name="number">The number of the post in its topic; null to show none.</param>
    /// <param name="cancel">Checked before a post is rendered.</param>
    public async ValueTask<string> RenderAsync(PostView post, int? number, CancellationToken cancel)
    {
        var key = (post.Id, number, Language.Current);
        var (avatar, age) = (avatars.AddressOf(post.AuthorId), Times.Recent(post.CreatedAt, time.GetUtcNow()));
        if (_known.Find(key)?.Value is { } known && (known.Avatar, known.Age) == (avatar, age) && known.Post.LooksLike(post))
            return known.Html;
        cancel.ThrowIfCancellationRequested();
        var html = await RenderNewAsync(post, number);
        _known.Put(key, new(post, avatar, age, html), size: post.Bytes + (sizeof(char) * html.Length));
        return html;
    }

    private async Task<string> RenderNewAsync(PostView post, int? number)
    {
        var parameters = new Dictionary<string, object?> { [nameof(PostCard.Post)] = post, [nameof(PostCard.Number)] = number };
        await using var renderer = new HtmlRenderer(services, log);
        return await renderer.Dispatcher.InvokeAsync(async () =>
            (await renderer.RenderComponentAsync<PostCard>(ParameterView.FromDictionary(parameters))).ToHtmlString()
        );
    }

    private sealed record Card(PostView Post, string? Avatar, string Age, string Html);
}
