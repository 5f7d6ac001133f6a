using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Reading.Notifications;
using Dapper;

namespace Connect.BoardWeb.Features.Answers;

/// <summary>Accepts an answer, and takes that back. Pages and the API share these rules.</summary>
public sealed class AnswerWriter(
    BoardDatabase database,
    ChangeFeed feed,
    AnswerReader answers,
    PostReader posts,
    WriteBatcher writes,
    TopicLocks locks
)
{
    /// <summary>It is shown only while the post is the answer.</summary>
    internal static readonly GroupedNotice Notice = new("accepted", AnswerTable.Declaration, AnswerTable.IsAccepted, (by, _) =>
        T["Answers.Notified", by]
    );

    /// <summary>Those who can rename a topic choose its answer. They need not be allowed to reply.</summary>
    public static Refusal? WhyNot(TopicView topic, ClaimsPrincipal user)
    {
        if (!TopicEditing.MayRename(topic, user) && !user.May(Right.AcceptAnswer))
            return Refusal.Forbidden(T["Answers.NotYours"]);
        return topic.IsConversation ? Invalid(T["Answers.NotInConversations"]) : null;
    }

    /// <summary>Repeating a call changes nothing.</summary>
    /// <param name="id">A reply in the topic; null for no answer.</param>
    /// <exception cref="NodeBusyException">The node accepts no writes.</exception>
    public async Task<Outcome> SetAsync(ClaimsPrincipal user, TopicView topic, Guid? id, CancellationToken cancel)
    {
        if (WhyNot(topic, user) is { } refusal)
            return refusal;
        if (await locks.WhyTopicIsFixedAsync(topic, user, cancel) is { } locked)
            return Refusal.Forbidden(locked);
        if (writes.Closed is { } why)
            throw new NodeBusyException(why);
        var post = id is { } wanted ? await posts.Uncounted.FindAsync(wanted, user, cancel) : null;
        var question = await QuestionAsync(topic.Id, cancel);
        if (id is not null && (post is not { IsDeleted: false, IsHeld: false } || post.Topic != topic.Id || post.Id == question))
            return Invalid(T["Answers.NoReply"]);
        await feed.CurrentAsync(cancel);
        var before = await answers.OfAsync(topic.Id, cancel);
        if (before.Chosen == id)
            return await writes.WriteAsync(Write.Nothing);
        var me = Identity.AccountOf(user)!.Value;
        var tells = post is not null && post.AuthorId != me && !await database.ReadAsync(c => WasTold(c, post), cancel);
        return await writes.WriteAsync(new(next => [.. Rows(next)]) { After = before.Latest }); // it can be from another topic

        IEnumerable<NewRow> Rows(Func<Guid> next)
        {
            // The earlier answer can be moved without the new one, and must not count again there.
            if (before.Chosen is { } earlier)
                yield return new(next(), AnswerTable.Declaration, [earlier, topic.Id, question, me, false]);
            if (post is null)
                yield break;
            yield return new(next(), AnswerTable.Declaration, [post.Id, topic.Id, question, me, true]);
            if (tells)
                yield return new NewMention(next(), post.Id, post.Id, topic.Id, post.AuthorId, me, Notice.Name, "");
        }
    }

    /// <summary>The first post of a topic; the empty id if it has not arrived.</summary>
    public async Task<Guid> QuestionAsync(Guid topic, CancellationToken cancel) =>
        await database.ReadAsync(c => FirstPost.Of(c, topic), cancel) ?? Guid.Empty;

    private static Refusal Invalid(string fault) => Refusal.Invalid("post", fault);

    /// <summary>Each post causes one notification, however often somebody changes their mind.</summary>
    private static bool WasTold(DbConnection connection, PostView post) =>
        connection.ExecuteScalar<bool>(
            "SELECT EXISTS (SELECT 1 FROM mention WHERE post_id = @post AND account_id = @author AND kind = @Name)",
            new
            {
                post = Ids.Bytes(post.Id),
                author = Ids.Bytes(post.AuthorId),
                Notice.Name,
            }
        );
}
