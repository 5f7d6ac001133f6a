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
        nameof(PostModel.ConflictSince),
        "About",
        "Seen",
        "discard",
        "preview",
        "__RequestVerificationToken",
    ];

    public static FormText Read(FormPlace place, IFormCollection form, IEnumerable<ITopicField> fields)
    {
        var text = new FormText(
            place,
            form[nameof(FormText.Title)].ToString(),
            form["About"].FirstOrDefault() ?? string.Join(' ', About.Where(form.ContainsKey).Select(name => form[name].ToString())),
            form[nameof(FormText.Body)].ToString().ReplaceLineEndings("\n")
        );
        var more = form.Where(field => place.HasFields && !Others.Contains(field.Key) && !About.Contains(field.Key)).ToList();
        // The untouched form for a new topic has values too, so its features say whether something is filled in.
        var isFilledIn =
            place.Kind == FormPlace.NewTopic
                ? fields.Any(field => field.ValueOf(form) is not null)
                : more.Exists(field => !string.IsNullOrWhiteSpace(field.Value));
        return text.IsEmpty && !isFilledIn ? text : text with { Fields = QueryString.Create(more).Value ?? "" };
    }
}
