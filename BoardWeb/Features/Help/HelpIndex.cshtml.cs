using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Web;

namespace Connect.BoardWeb.Features.Help;

/// <summary>The list of all pages of the help.</summary>
[GuestPage(IsKept = false)]
public sealed class HelpIndexModel : BoardPage
{
    public IReadOnlyList<(string Readers, List<HelpArticle> Articles)> Groups { get; private set; } = [];

    public void OnGet() =>
        Groups = [
            (T["Help.ForMembers"], Read(HelpArticle.ForMembers)),
            (T["Help.ForModerators"], Read(HelpArticle.ForModerators)),
            (T["Help.ForOwners"], Read(HelpArticle.ForOwners)),
        ];

    private static List<HelpArticle> Read(IEnumerable<string> names) => [.. names.Select(name => HelpArticle.Of(name, Language.Current))];
}
