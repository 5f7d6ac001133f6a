using System.Text.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Pages.Front;
using Connect.BoardWeb.Publishing;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>Colors that go well together. Empty is the default.</summary>
public sealed record ColorSet(string Name, Func<string> Title, string Header, string Ground, string Accent)
{
    public static readonly IReadOnlyList<ColorSet> All =
    [
        new("default", () => T["ColorSet.Default"], "", "", ""),
        new("harbor", () => T["ColorSet.Harbor"], "#17365d", "#f3f6fb", "#1f5fa6"),
        new("forest", () => T["ColorSet.Forest"], "#24452f", "#eff4ea", "#2f6b2a"),
        new("brick", () => T["ColorSet.Brick"], "#8f2f1c", "#fbf2e7", "#a03d12"),
        new("plum", () => T["ColorSet.Plum"], "#4a2358", "#f7f1f9", "#7d3596"),
        new("sun", () => T["ColorSet.Sun"], "#ffd23f", "#fffaea", "#7d5200"),
        new("ink", () => T["ColorSet.Ink"], "#17191c", "#f2f2f3", "#b3203c"),
    ];
}

/// <summary>Reads the form of <c>_LookForm.cshtml</c>.</summary>
internal static class ThemeForm
{
    /// <summary>The hidden field with what was saved when the form was shown.</summary>
    public const string Begun = "Begun";

    private static readonly JsonSerializerOptions Json = new()
    {
        IgnoreReadOnlyProperties = true,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    public static string ValueOf(ThemeDraft saved) => JsonSerializer.Serialize(saved, Json);

    /// <summary>Views and boxes that the board does not have are left out.</summary>
    public static ThemeDraft SentIn(HttpRequest request, FrontViews views, IEnumerable<SideBox> boxes, ThemeDraft current)
    {
        var form = request.HasFormContentType ? request.Form : FormCollection.Empty;
        var set = ColorSet.All.FirstOrDefault(known => known.Name == form["Set"]);
        var text = form[nameof(ThemeDraft.Text)].ToString().ReplaceLineEndings("\n").Trim();
        var sent = new ThemeDraft(
            set?.Accent ?? ColorField.SentIn(request, nameof(ThemeDraft.Accent)).Trim(),
            set?.Header ?? ColorField.SentIn(request, nameof(ThemeDraft.Header)).Trim(),
            set?.Ground ?? ColorField.SentIn(request, nameof(ThemeDraft.Ground)).Trim(),
            form.ContainsKey("RemovesPicture") ? "" : form[nameof(ThemeDraft.Picture)].ToString(),
            LineOf(nameof(ThemeDraft.Title)),
            LineOf(nameof(ThemeDraft.Line)),
            views.All.FirstOrDefault(view => view != FrontViews.Latest && view.Name == form[nameof(ThemeDraft.View)])?.Name ?? "",
            [.. boxes.Select(box => box.Name).Where(name => form.ContainsKey($"Box-{name}"))],
            TypedNumbers.Keep(text, current.Text) ?? ""
        );
        return DraftIn(form[Begun].ToString()) is { } begun ? sent.MergedInto(current, begun) : sent;

        string LineOf(string field) => UserText.IsInvisible(form[field]) ? "" : form[field].ToString().Replace('\t', ' ').Trim();
    }

    private static ThemeDraft? DraftIn(string value)
    {
        try
        {
            return JsonSerializer.Deserialize<ThemeDraft>(value, Json);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
