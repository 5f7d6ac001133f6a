using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Events;

/// <summary>Writes those of the notifications about an event that are missing, and that their recipients can and want to get.</summary>
internal sealed class NoticeWriter(
    CommitmentEnds endings,
    ReaderTopics readers,
    TopicDirectory directory,
    BoardDatabase database,
    WriteBatcher writes
)
{
    /// <summary>The number of notifications in one query and one transaction.</summary>
    private const int AtOnce = 200;

    public async Task WriteAsync(PostView post, List<DueNotice> notices, CancellationToken cancel)
    {
        // The first notice of a cause is written, so one that names a lost date must come before the plain change.
        var all =
            from due in notices.Distinct()
            orderby due.Day ?? DateOnly.MaxValue, due.IgnoresMute descending
            select (Notice: due, Cause: due.CauseIn(PostEvent.KeyOf(post)));
        foreach (var some in all.Chunk(AtOnce))
        {
            var sql = $"SELECT text_id FROM mention WHERE text_id IN ({EventTable.ListOf(some.Select(due => due.Cause))})";
            var written = await database.ReadAsync(c => c.QueryOnce<byte[]>(sql), cancel);
            var missing = some.ExceptBy(written.Select(Ids.Of), due => due.Cause).ToLookup(due => due.Notice.To);
            var people = await endings.ReadersAsync(missing.Select(of => of.Key), who => directory.Known.IsOpenTo(who, post.Topic), cancel);
            var chosen = await readers.OfAsync(people.Select(person => (person, post.Topic)), cancel);
            var wanted =
                from person in people
                from due in missing[person]
                where due.Notice.IgnoresMute || chosen.GetValueOrDefault((person, post.Topic)).Level != NotificationLevel.Mute
                select due;
            if (wanted.ToList() is [_, ..] rows)
                await writes.WriteAsync(new(next => [.. rows.SelectMany(due => Rows(next, due.Notice, due.Cause, post.Id))]));
        }
    }

    private static IEnumerable<NewRow> Rows(Func<Guid> next, DueNotice due, Guid cause, Guid post)
    {
        yield return due.Kind.For(next(), due.To, cause).With("named", $"{post}");
        if (due.Day is not null)
            yield return new NewRow(next(), CoreTables.NoticeDate, [due.To, cause, Repetition.TextOf(due.Day)]);
    }
}
