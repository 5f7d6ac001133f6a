using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Help;

/// <summary>One page of the help.</summary>
[GuestPage(IsKept = false)]
public sealed class HelpPageModel : BoardPage
{
    public HelpArticle Article { get; private set; } = null!;

    public IActionResult OnGet()
    {
        var name = Route("name").ToLowerInvariant();
        if (!HelpArticle.Names.Contains(name))
            return NotFound();
        Article = HelpArticle.Of(name, Language.Current);
        return Page();
    }
}
