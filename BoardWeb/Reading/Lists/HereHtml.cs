using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Web.Fragments;
using Connect.Node.Presence;

namespace Connect.BoardWeb.Reading.Lists;

/// <summary>Renders <see cref="HereList"/> once for all pages in a language.</summary>
public sealed class HereHtml(ComponentHtml components, Avatars avatars)
{
    /// <summary>Only the latest list of each language is used.</summary>
    private const int MaxKnown = 50;

    private readonly Cache<(TopicPresence Here, long Avatars, string Language), HtmlFragment> _known = new(MaxKnown);

    public async ValueTask<HtmlFragment> RenderAsync(TopicPresence here)
    {
        var key = (here, avatars.Version, Language.Edition);
        if (!_known.TryGet(key, out var known))
            _known.Put(key, known = new(await components.RenderAsync<HereList>((nameof(HereList.Here), here))));
        return known;
    }
}
