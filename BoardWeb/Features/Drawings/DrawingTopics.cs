using System.Text.Json.Serialization.Metadata;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>Lets people create topics with a drawing.</summary>
internal sealed class DrawingTopics : ITopicKind
{
    public string Name => DrawingFormat.Property;

    /// <summary>Adds the field <c>drawing</c> to the API's request for a new topic.</summary>
    public static void AddField(JsonTypeInfo type)
    {
        if (type.Type != typeof(NewTopicBody))
            return;
        var field = type.CreateJsonPropertyInfo(typeof(DrawingFormat), DrawingFormat.Property);
        field.Get = body => ((NewTopicBody)body).Content as DrawingFormat;
        field.Set = (body, format) => ((NewTopicBody)body).Content ??= (DrawingFormat?)format;
        type.Properties.Add(field);
    }

    public string? BadgeOf(TopicView topic) => DrawingFormat.Of(topic)?.Badge;

    public ITopicContent? ContentOf(IFormCollection form)
    {
        var usual = new DrawingFormat(DrawingFormat.Canvas);
        var colors = form["Palette"].ToString().Split([' ', ','], StringSplitOptions.RemoveEmptyEntries);
        var (width, height, wait) = (
            Number("Width", usual.Width),
            Number("Height", usual.Height),
            Number("WaitSeconds", usual.WaitSeconds)
        );
        return form["Kind"] is [{ Length: > 0 } kind, ..]
            ? new DrawingFormat(kind, width, height, wait, colors is [] ? null : colors)
            : null;

        int Number(string field, int missing) => form.TryGetValue(field, out var text) ? DrawingFormat.Number(text) : missing;
    }
}
