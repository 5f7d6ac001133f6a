using System.Security.Claims;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>Lets people create topics with a drawing.</summary>
internal sealed class DrawingTopics : ITopicKind, ITopicField
{
    public string Name => DrawingFormat.Property;

    public string? BadgeOf(TopicView topic) => DrawingFormat.Of(topic)?.Badge;

    public ValueTask<TopicAddition> PlanAsync(object value, ChannelView channel, ClaimsPrincipal user, CancellationToken cancel)
    {
        var format = (DrawingFormat)value;
        if (format.Fault() is { } fault)
            return new(TopicAddition.Invalid(fault));
        var text = format.ToString();
        return new(new TopicAddition(text, ids => [new NewDecision(ids.Next(), ids.Topic, Name, text, ids.Author, "")]));
    }

    public object? ValueOf(IFormCollection form)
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
