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

    public static FormText Read(FormPlace place, IFormCollection form) =>
        new(
            place,
            form[nameof(FormText.Title)].ToString(),
            form["About"].FirstOrDefault() ?? string.Join(' ', About.Where(form.ContainsKey).Select(name => form[name].ToString())),
            form[nameof(FormText.Body)].ToString().ReplaceLineEndings("\n")
        );
}
