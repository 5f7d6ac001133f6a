using System.Security.Claims;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Features.Polls;

/// <summary>Adds a poll to the first post of a new topic.</summary>
internal sealed class PollField(TimeProvider time) : ITopicField
{
    public const string Field = "poll";

    public string Name => Field;

    public object? ValueOf(IFormCollection form) => PollForm.Of(form) is { IsFilledIn: true } poll ? poll : null;

    public ValueTask<TopicAddition> PlanAsync(object value, ChannelView channel, ClaimsPrincipal user, CancellationToken cancel)
    {
        var (body, refusal) = value is PollForm form ? form.Read() : ((PollBody)value, null);
        refusal ??= PollWording.Check(body!, null, time.GetUtcNow());
        return new(refusal is null ? Plan(PollWording.Of(body!), body!.ClosesAt) : TopicAddition.Invalid(refusal.Reason));
    }

    private static TopicAddition Plan(PollWording wording, DateTimeOffset? end)
    {
        var key = $"poll {wording.IsMultiple} {wording.Limit} {wording.IsSecret} {end?.ToUnixTimeMilliseconds()} {wording.Text}";
        return new(key, Rows) { Text = wording.Text };

        IEnumerable<NewRow> Rows(NewTopicIds ids)
        {
            yield return PollTable.WordingRow(ids.Next(), ids.Post, ids.Author, wording);
            if (end is not null)
                yield return PollTable.ClosingRow(ids.Next(), ids.Post, ids.Author, end);
        }
    }
}
