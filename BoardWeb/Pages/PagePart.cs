using System.Security.Claims;
using Microsoft.AspNetCore.Html;
using Microsoft.AspNetCore.Mvc.Rendering;
using Microsoft.AspNetCore.Mvc.ViewFeatures;

namespace Connect.BoardWeb.Pages;

/// <summary>The places on pages where features can add something.</summary>
public enum PageSlot
{
    /// <summary>Below the field for a text. The model is a <see cref="Forum.Composer"/>.</summary>
    Composer,

    /// <summary>One line with the state of a topic and its menus. The model is a <see cref="Forum.TopicPage"/>.</summary>
    BelowTheTitle,

    /// <summary>With the same model.</summary>
    AboveThePosts,

    /// <summary>At the top of the form for a reply, with the same model.</summary>
    AboveTheReply,

    /// <summary>For members, on the page of a post that is neither deleted nor held. The model is a <c>PostView</c>.</summary>
    BelowThePost,

    /// <summary>Below the name on a profile, for every reader. The model is the <c>AccountView</c> of the profile.</summary>
    Person,

    /// <summary>At the end of a profile, with the same model.</summary>
    BelowPerson,

    /// <summary>Beside the name on a profile and on its card, with the same model.</summary>
    BesideName,

    /// <summary>Rows in the panel about a person, which only moderators get. The model is the <c>AccountView</c> of the person.</summary>
    PersonForStaff,

    /// <summary>Below the lists of people.</summary>
    People,

    /// <summary>Rows in a card of the settings of a topic. The model is its <c>TopicView</c>.</summary>
    TopicSettings,

    /// <summary>Rows in the first card of the settings of a channel. The model is its <c>ChannelView</c>.</summary>
    ChannelSettings,

    /// <summary>Rows above the staff's table of all channels.</summary>
    AllChannels,

    /// <summary>Rows in the last card of the settings of the board.</summary>
    BoardSettings,

    /// <summary>Links in the menu of the board's views. <c>ViewData["Tab"]</c> is the path of the current one.</summary>
    Tabs,

    /// <summary>Fields of the form for a new topic, which drafts keep. The model is an <see cref="IFormCollection"/> of values.</summary>
    BelowNewTopic,

    /// <summary>The same for an entry in the menu of that form: a <c>details</c> element that is open while it is used.</summary>
    NewTopic,
    Pools,

    /// <summary>Below the form that sets the first own password of an account. The model is the reset code.</summary>
    Reset,

    /// <summary>Rows on the page of the own account, about the profile and about the data. The model is its <c>AccountView</c>.</summary>
    OwnProfile,
    OwnData,
}

/// <summary>A partial view of a feature, registered as a service. Topics and lists are written from shared frames. There, it
/// must read only its <see cref="Shape"/> or <see cref="ShapeInTopic"/> outside its placeholders.</summary>
/// <param name="View">Its path, such as <c>/Features/Name/_Part.cshtml</c>.</param>
public sealed record PagePart(PageSlot Slot, string View)
{
    /// <summary>For <see cref="PageSlot.Tabs"/>: all that the view reads about a reader, as a value that compares by content.</summary>
    public Func<IServiceProvider, ClaimsPrincipal, object>? Shape { get; init; }

    /// <summary>For the slots with a <see cref="Forum.TopicPage"/>: all that the view reads outside its placeholders and the <see
    /// cref="Forum.TopicFrame"/>. If it is null, the view may also read the topic, its channel and its own details, and the topic gets a
    /// frame of its own.</summary>
    public Func<Forum.TopicPage, ClaimsPrincipal, object?>? ShapeInTopic { get; init; }

    /// <summary>False for a model and a reader for which the view writes nothing. Even an empty view takes time.</summary>
    public Func<object?, ClaimsPrincipal, bool> Applies { get; init; } = (_, _) => true;
}

/// <summary>A link in the menu of all members, registered as a service.</summary>
public sealed record MenuLink(string Address, Func<string> Text);

public static class PageParts
{
    /// <summary>Renders the parts of all features for a slot.</summary>
    public static async Task<IHtmlContent> PartsAsync(this IHtmlHelper html, PageSlot slot, object? model = null)
    {
        var content = new HtmlContentBuilder();
        foreach (var part in html.ViewContext.HttpContext.RequestServices.GetServices<PagePart>().Where(p => p.Slot == slot))
            if (part.Applies(model, html.ViewContext.HttpContext.User))
                content.AppendHtml(await html.PartialAsync(part.View, model));
        return content;
    }

    /// <summary>The address of a script or stylesheet, as with <c>asp-append-version</c>, which is much slower.</summary>
    public static string Versioned(this HttpContext context, string path) =>
        context.RequestServices.GetRequiredService<IFileVersionProvider>().AddFileVersionToPath(context.Request.PathBase, path);
}
