using System.Text;

namespace Connect.BoardWeb.Tests.Histories.Actions;

/// <summary>Changed texts and languages. Pages stay English, because other actions read them.</summary>
internal static class LanguageActions
{
    /// <summary>No constant, so that it stays a hole in the address of a call.</summary>
    private static string English => "en";

    [Action(1)]
    public static Task ChangeText(Scene s)
    {
        s.Changes("/", "/channels");
        FormattableString call = $"POST /admin/languages/{English}?handler=change";
        return s.SendAsync(s.Administrator, call, ("key", "SkipToContent"), ("text0", $"Skip {s.Number(100)}"));
    }

    [Action(1)]
    public static Task PutBackTexts(Scene s)
    {
        s.Changes("/", "/channels");
        return s.SendAsync(s.Administrator, $"POST /admin/languages/{English}?handler=remove", ("Confirmed", "true"));
    }

    [Action(1)]
    public static Task UploadLanguage(Scene s)
    {
        s.Changes("/language");
        var file = Encoding.UTF8.GetBytes($"msgctxt \"LanguageName\"\nmsgid \"English\"\nmsgstr \"Polski {s.Number(100)}\"\n");
        return s.SendAsync(s.Administrator, $"POST /admin/languages?handler=upload", ("upload", file), ("code", "pl"));
    }

    [Action(1)]
    public static Task ChooseDefaultLanguage(Scene s)
    {
        s.Changes("/admin/languages");
        return s.SendAsync(s.Administrator, $"POST /admin/languages?handler=default", ("defaultLanguage", s.OneOf(English, "")));
    }

    [Action(1)]
    public static Task ChooseLanguage(Scene s)
    {
        s.Changes("/account");
        return s.SendAsync(s.User(), $"POST /language", ("name", English));
    }
}
