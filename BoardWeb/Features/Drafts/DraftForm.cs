using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Forum;

namespace Connect.BoardWeb.Features.Drafts;

/// <summary>Reads the fields of a form that a draft contains.</summary>
internal static class DraftForm
{
    /// <summary>The fields of <see cref="FormText.About"/>, in the order of <c>compose.js</c>. A form for a new topic can have two of
    /// them.</summary>
    private static readonly string[] About =
    [
        nameof(NewTopicModel.In),
        nameof(TopicModel.InReplyTo),
        nameof(PostModel.Version),
        nameof(NewMessageModel.To),
        nameof(NewTopicModel.Audience),
    ];

    /// <summary>The fields that are not part of <see cref="FormText.Fields"/>, besides <see cref="About"/>.</summary>
    private static readonly string[] Others =
    [
        nameof(FormText.Title),
        nameof(FormText.Body),
        nameof(FormText.Place),
        nameof(BoardPage.FormKey),
        DraftOwners.Field,
        "About",
        "Seen",
        "preview",
        "__RequestVerificationToken",
    ];

    public static FormText Read(FormPlace place, IFormCollection form, IEnumerable<ITopicField> fields) =>
        new(
            place,
            form[nameof(FormText.Title)].ToString(),
            form["About"].FirstOrDefault() ?? string.Join(' ', About.Where(form.ContainsKey).Select(name => form[name].ToString())),
            form[nameof(FormText.Body)].ToString().ReplaceLineEndings("\n")
        )
        {
            Fields =
                place.Kind == FormPlace.NewTopic && fields.Any(field => field.ValueOf(form) is not null)
                    ? QueryString.Create(form.Where(f => !Others.Contains(f.Key) && !About.Contains(f.Key))).Value ?? ""
                    : "",
        };
}
