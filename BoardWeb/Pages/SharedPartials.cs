using System.Globalization;
using System.Text.Encodings.Web;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Languages;
using Microsoft.AspNetCore.Html;
using Microsoft.AspNetCore.Mvc.Rendering;

namespace Connect.BoardWeb.Pages;

/// <summary>Renders the partial views that are the same on most pages once for each language.</summary>
public sealed class SharedPartials
{
    /// <summary>The maximum number of results, about 3 KB each.</summary>
    private const int MaxKnown = 200;

    private readonly Cache<(string View, string Language, object? Model, BoardSettings? Board), HtmlString> _known = new(MaxKnown);

    /// <param name="model">It must compare by content.</param>
    /// <param name="board">Null if the view does not read the settings. It must read nothing else.</param>
    public async ValueTask<IHtmlContent> RenderAsync(IHtmlHelper html, string view, object? model = null, BoardSettings? board = null)
    {
        var key = (view, Language.Edition, model, board);
        if (_known.TryGet(key, out var known))
            return known;
        using var text = new StringWriter(CultureInfo.InvariantCulture);
        (await html.PartialAsync($"/Pages/Shared/{view}.cshtml", model)).WriteTo(text, HtmlEncoder.Default);
        _known.Put(key, known = new(text.ToString()));
        return known;
    }
}
