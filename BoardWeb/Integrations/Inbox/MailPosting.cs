using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Publishing;
using Connect.Node.Mail;

namespace Connect.BoardWeb.Integrations.Inbox;

/// <summary>Saves an email whose sender is proven, through <see cref="Posting"/>. The key of the email is the key of the request, so it
/// becomes one post, however often and on whichever nodes it is read.</summary>
public sealed class MailPosting(
    Posting posting,
    PostReader posts,
    TopicReader topics,
    ChannelReader channels,
    ReplyPlaces places,
    OwnWords words,
    AttachedFiles files,
    MailedReading reading,
    TimeProvider time
)
{
    /// <summary>The limit of <see cref="RateLimits"/> for posts. An email above it waits.</summary>
    private readonly LeakyBuckets<Guid> _pace = new(RateLimits.PostBurst, RateLimits.PostEvery * RateLimits.PostBurst, time);

    /// <summary>The result if the email has a post already. It comes before all checks, whose answers can have changed since.</summary>
    public async Task<Handled?> FindAsync(IncomingMail mail, ClaimsPrincipal user, bool isTopic, CancellationToken cancel)
    {
        if (await posting.FindRepeatedAsync(user, KeyOf(mail), isTopic) is not { Existing: { } id } earlier)
            return null;
        var topic = isTopic ? id : (await posts.OriginalAsync(id, cancel))?.Topic;
        return new(MailResult.Posted) { Topic = topic, MustWait = !earlier.Satisfied };
    }

    /// <returns>Null if this node does not have the post that it answers.</returns>
    public async Task<Handled?> ReplyAsync(
        IncomingMail mail,
        Sender sender,
        ClaimsPrincipal user,
        AnsweredMail answered,
        CancellationToken cancel
    )
    {
        if (await places.FindAsync(answered, sender, user, cancel) is not { } place)
            return null;
        if (await topics.FindAsync(place.Post.Topic, user, cancel) is not { } topic)
            return InboxAnswers.Refusal(mail, MailResult.NotAllowed, T["TopicNotFound"]);
        if (place.WhyNot is { } cause)
            return Return(MailResult.NotAllowed, cause);
        if (place.Post.IsForModerators && user.May(Right.WriteStaffNote))
            return Return(MailResult.Invalid, T["PostForModeratorsNoReply"]);
        // Before files are saved. Posting checks it again.
        if (TopicRules.ClosedReason(topic, await channels.FindAsync(topic.Channel, user, cancel), user) is { } closed)
            return InboxAnswers.Refusal(mail, MailResult.NotAllowed, closed);
        // Before the reply: an email that has its post is not handled again after an error.
        await reading.MarkAsync(Identity.AccountOf(user)!.Value, topic, place.Post.Id, cancel);
        return await SaveAsync(
            mail,
            user,
            (place.Post, topic),
            (_, body) => posting.ReplyAsync(user, topic.Id, body, place.Post.Id, KeyOf(mail), cancel, marksRead: false),
            cancel
        );

        Handled Return(string outcome, string why)
        {
            var refusal = InboxAnswers.Return(mail, outcome, why, words.ToReturn(mail, place.Post, topic.Title));
            return refusal with { Answer = refusal.Answer! with { Action = new(T["Inbox.OpenTopic"], $"/t/{topic.Id}") } };
        }
    }

    public Task<Handled> OpenAsync(IncomingMail mail, ClaimsPrincipal user, ChannelView channel, CancellationToken cancel) =>
        SaveAsync(
            mail,
            user,
            answered: null,
            (title, body) => posting.CreateTopicAsync(user, channel.Slug, title, body, null, KeyOf(mail), cancel),
            cancel
        );

    private static string KeyOf(IncomingMail mail) => $"mail {mail.Key}";

    private static string OutcomeOf(Refusal refusal) =>
        refusal.Status switch
        {
            StatusCodes.Status403Forbidden or StatusCodes.Status404NotFound => MailResult.NotAllowed,
            StatusCodes.Status413PayloadTooLarge => MailResult.TooLarge,
            StatusCodes.Status429TooManyRequests => MailResult.Limit,
            _ => MailResult.Invalid,
        };

    /// <param name="answered">The post that it answers, and its topic; null for a new topic.</param>
    /// <param name="save">Gets title and text.</param>
    private async Task<Handled> SaveAsync(
        IncomingMail mail,
        ClaimsPrincipal user,
        (PostView Post, TopicView Topic)? answered,
        Func<string, string, Task<PostingResult>> save,
        CancellationToken cancel
    )
    {
        var (author, isTopic) = (Identity.AccountOf(user)!.Value, answered is null);
        if (_pace.WaitFor(author, 1) is not null)
            return new(MailResult.Limit) { MustWait = true };
        _pace.Add(author, 1);
        var mailed = answered is { } to ? words.OfReply(mail, to.Post, to.Topic.Title) : words.OfTopic(mail);
        var (written, cut) = (mailed.Written, mailed.LeftOut);
        var (body, faults) = await files.AddAsync(written, user, cancel);
        if (UserText.IsInvisible(body))
            return InboxAnswers.Return(mail, MailResult.Empty, T["Inbox.NoText"], cut, faults);
        // A signature has personal details, so only the people of a conversation get it.
        var folds = answered is { Topic.IsConversation: true } && mailed.Signature.Length > 0;
        var title = UserText.OneLine(ReplySecret.RemoveFrom(written.Subject));
        var result = await save(title, folds ? mailed.FoldedBelow(body) : body);
        // The signature alone can be the cause, for example with more links than a new member may post.
        if (folds && result.Refusal is { Status: StatusCodes.Status413PayloadTooLarge or StatusCodes.Status422UnprocessableEntity })
            (folds, result) = (false, await save(title, body));
        if (result.Refusal is { Status: StatusCodes.Status503ServiceUnavailable } busy)
            throw new NodeBusyException(busy.Reason);
        // Another node can have saved it meanwhile, with other ids of files.
        if (result.Refusal is { } refusal)
        {
            var forLater = refusal.RetryAfter is null ? "" : $"{body}\n\n{cut}".TrimEnd();
            return await FindAsync(mail, user, isTopic, cancel)
                ?? InboxAnswers.Return(mail, OutcomeOf(refusal), refusal.Reason, forLater, faults);
        }
        var (post, topic) = (result.Posted.Post, result.Posted.Topic);
        var isHeld = (await posts.Uncounted.UncheckedAsync([post], cancel)).GetValueOrDefault(post) is { IsHeld: true };
        return new(isHeld ? MailResult.Held : MailResult.Posted)
        {
            Topic = topic,
            MustWait = !result.Posted.Write.Satisfied,
            Answer = InboxAnswers.OfPost(mail, topic, isHeld, faults, folds ? mailed.Quoted : cut),
        };
    }
}
