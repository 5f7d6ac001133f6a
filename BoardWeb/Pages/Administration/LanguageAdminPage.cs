using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Moderation;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>A page on which administrators change languages. If it was opened with the original texts, its links and forms keep them.
/// </summary>
public abstract class LanguageAdminPage : BoardPage
{
    public bool ShowsOriginal => Request.Query.ContainsKey(LanguageChoice.OriginalQuery);

    /// <summary>The address of the list, or of a language.</summary>
    /// <param name="query">Parameters without a value are left out.</param>
    public string AddressOf(string? tag = null, params (string Name, string? Value)[] query)
    {
        var parameters = query
            .Append((Name: LanguageChoice.OriginalQuery, Value: ShowsOriginal ? "1" : null))
            .Where(parameter => !string.IsNullOrEmpty(parameter.Value))
            .Select(parameter => KeyValuePair.Create(parameter.Name, parameter.Value));
        return (tag is null ? "/admin/languages" : $"/admin/languages/{tag}") + QueryString.Create(parameters).Value;
    }

    /// <summary>How much of a language is changed or translated.</summary>
    public static string StateOf(Wording language)
    {
        if (Language.Named(language.Tag) is null)
            return T["Wording.Translated", language.OwnCount, OriginalText.All.Count];
        var changed = T.Count("Wording.Changed", language.OwnCount);
        return language.IsModelTranslated ? T["Wording.ByModel", changed] : changed;
    }

    public static void Add(IServiceCollection services)
    {
        services.AddSingleton<TextChanges>();
        services.AddSingleton(new PagePart(PageSlot.OwnProfile, "/Pages/Accounts/_OwnLanguage.cshtml"));
    }
}
