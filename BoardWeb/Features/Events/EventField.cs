using System.Security.Claims;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Events;

/// <summary>Adds an event to the first post of a new topic.</summary>
internal sealed class EventField(TimeProvider time) : ITopicField
{
    public const string Field = "event";

    public string Name => Field;

    public object? ValueOf(IFormCollection form) => EventForm.Of(form) is { IsFilledIn: true } typed ? typed : null;

    public ValueTask<TopicAddition> PlanAsync(object value, ChannelView channel, ClaimsPrincipal user, CancellationToken cancel)
    {
        var (body, unreadable) = value is EventForm form ? form.Read() : ((EventBody)value, null);
        var (plan, refusal) = body?.Read(null, time.GetUtcNow()) ?? (null, unreadable);
        return new(plan is null ? TopicAddition.Invalid(refusal!.Reason) : AdditionOf(plan));
    }

    private static TopicAddition AdditionOf(EventPlan plan) =>
        new(EventTable.TextOf(plan), ids =>
            [.. SeriesTables.Rows(ids.Next, ids.Post, ids.Author, plan, null), plan.ToRow(ids.Next(), ids.Post, ids.Author)]
        )
        {
            Text = plan.Place,
        };
}
