using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Acts;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Integrations;

namespace Connect.BoardWeb.Features.Timers;

/// <summary>Fires the timers that are due. In a partition each side does that, and both write the same decision.</summary>
internal sealed class TimerJob(
    DueTopics due,
    TopicReader topics,
    TimerReader timers,
    TimerRights rights,
    WriteBatcher writes,
    SenderSelection sender,
    TimeProvider time
) : IJobSource
{
    /// <summary>The number of topics in one query and one transaction.</summary>
    private const int AtOnce = 100;

    public IEnumerable<Job> Jobs => [Job.Every("timers", TimeSpan.FromSeconds(30), RunAsync)];

    private async Task RunAsync(CancellationToken cancel)
    {
        if (!sender.IsThisNode || writes.Closed is not null)
            return;
        var now = time.GetUtcNow();
        foreach (var some in (await due.FindAsync(now, cancel)).Chunk(AtOnce))
        {
            var ended = new List<Ending>();
            foreach (var topic in await topics.FindAsync(some, Viewer.Staff, cancel))
            foreach (var timer in (await timers.OfAsync(topic, cancel)).Where(timer => timer.DueAt <= now))
            {
                if (ended.Exists(other => other.Fires && (other.Timer.Topic, other.Timer.Flag) == (topic.Id, timer.Flag)))
                    continue;
                var maker = await rights.MakerAsync(timer.Setting, cancel);
                ended.Add(new(timer, await rights.AllowAsync(timer, maker, cancel), maker));
            }
            if (ended.Count > 0)
                await writes.WriteAsync(new(next => [.. ended.SelectMany(each => each.Rows(next))]));
        }
    }

    /// <param name="Maker">The decision names them too, so that their rewind finds it.</param>
    private sealed record Ending(TopicTimer Timer, bool Fires, Guid? Maker)
    {
        public IEnumerable<NewRow> Rows(Func<Guid> next)
        {
            var decision = Fires ? Timer.Fired() : Timer.Skipped();
            yield return decision;
            yield return new NewImportNote(IdMarks.With(next(), Fires ? NewImportNote.OfEffect : NewImportNote.OfRecord), Timer.Topic);
            if (Maker is not null)
                yield return new Act(decision) { Account = Timer.Setting.ById, Maker = Maker }.ToRow(next());
        }
    }
}
