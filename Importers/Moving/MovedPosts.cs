using Connect.Importers.Forums;
using Connect.Importers.Markup;
using Connect.Node;
using Connect.Node.Decisions;

namespace Connect.Importers.Moving;

/// <summary>Where a post goes.</summary>
/// <param name="Title">The title of the topic.</param>
/// <param name="ReplyTo">The post of this topic that it answers.</param>
/// <param name="Before">Markdown that stands before its text.</param>
internal readonly record struct PostPlace(Guid Topic, string Title, Guid? ReplyTo, string Before)
{
    /// <summary>Only moderators see it there.</summary>
    public bool IsNote { get; init; }
}

/// <summary>Converts a post, with its files, likes and polls.</summary>
internal sealed class MovedPosts(ForumIds ids, ForumLinks links, MovedFiles files, MoveTally tally)
{
    /// <summary>A post has one poll here. Further ones get posts of their own, which are numbered from here, after the text.</summary>
    private const int FirstPollPart = 0x2000;

    /// <summary>Polls beyond this number in one post are kept as text.</summary>
    private const int MaxPolls = 100;

    /// <summary>The length of the name of a file in the report, in characters.</summary>
    private const int MaxReportedName = 70;

    public Guid AuthorOf(OldPost post) => ids.Account(post.Author) ?? ids.Unknown;

    public IEnumerable<MovedObject> Objects(OldPost post, OldKind kind, PostPlace place) =>
        place.IsNote ? Converted(post, kind, place).SelectMany(ForStaff) : Converted(post, kind, place);

    /// <summary>Each part of a note, and each post for one of its polls, follows the decision that hides it.</summary>
    private IEnumerable<MovedObject> ForStaff(MovedObject item)
    {
        if (item.Type != "post")
            return [item];
        var decision = MovedObject.Decision(item.Id, PostKinds.Review, PostKinds.ForStaff, ids.Forum);
        return [decision, item with { Guard = decision }];
    }

    private IEnumerable<MovedObject> Converted(OldPost post, OldKind kind, PostPlace place)
    {
        var (id, author) = (ids.Post(post.Key)!.Value, AuthorOf(post));
        var (own, lacksFiles) = (new PostLinks(links), false);
        foreach (var file in post.Files.DistinctBy(f => f.Key))
        {
            var inReport = kind == OldKind.Post ? InReport(file, post, place) : "a file in a private message";
            var (markdown, objects) = files.Attachment(id, place.Topic, author, file, inReport);
            own.Add(file.Key, markdown);
            lacksFiles |= !objects.Any();
            foreach (var item in objects)
                yield return item;
        }
        var fits = post
            .Polls.Select((poll, i) => (Poll: new MovedPoll(poll, place.Title), Index: i))
            .ToLookup(p => p.Poll.Fits && p.Index < MaxPolls, p => p.Poll);
        string[] pieces = [place.Before, TextOf(post, kind, own), .. own.NotPlaced, .. fits[false].Select(poll => poll.AsText(tally))];
        var text = string.Join("\n\n", pieces.Where(piece => !string.IsNullOrWhiteSpace(piece)));
        List<string> parts = [.. LongText.Split(text)];
        if (parts.Count == 0)
            parts.Add(fits[true].FirstOrDefault() is { } first ? OldText.Escaped(first.Question) : "*(no text)*");
        yield return Post(id, post.Key, parts[0], place.ReplyTo) with
        {
            Old = post,
        };
        for (var i = 1; i < parts.Count; i++)
            yield return Post(ids.Part($"{post.Key}#{i + 1}", id, i), $"{post.Key}#{i + 1}", parts[i], null);
        tally.Markup.Add(own.UnconvertedKinds, kind == OldKind.Post ? post.Key : null, IsPublic(post, place));
        if (parts.Count > 1)
            tally.Note($"The {kind.ToString().ToLowerInvariant()} {post.Key} is too long for one post. It becomes {parts.Count} posts.");
        foreach (var (i, poll) in fits[true].Index())
        {
            var carrier = i == 0 ? id : ids.Part($"{post.Key}#poll{i + 1}", id, FirstPollPart + i);
            if (i > 0)
                yield return Post(carrier, $"{post.Key}#poll{i + 1}", OldText.Escaped(poll.Question), null);
            foreach (var item in poll.Objects(carrier, author, ids, tally))
                yield return item;
        }
        foreach (var item in Likes(post, id))
            yield return item;

        MovedObject Post(Guid part, string key, string body, Guid? replyTo) =>
            new(
                "post",
                part,
                key,
                new()
                {
                    ["topic"] = place.Topic,
                    ["author"] = author,
                    ["inReplyTo"] = replyTo,
                    ["body"] = body,
                }
            )
            {
                LacksFiles = lacksFiles,
            };
    }

    /// <summary>Counts a post, and all that belongs to it, as left out.</summary>
    public void LeaveOut(OldPost post, OldKind kind, string why)
    {
        const string WithPost = "of posts that are left out";
        tally.LeaveOut(kind, why);
        tally.LeaveOut(OldKind.File, WithPost, post.Files.DistinctBy(f => f.Key).Count());
        tally.LeaveOut(OldKind.Like, WithPost, post.Likes.Count);
        tally.LeaveOut(OldKind.Poll, WithPost, post.Polls.Count);
        tally.LeaveOut(OldKind.Vote, WithPost, post.Polls.Sum(MovedPoll.VotesOf));
    }

    private bool IsPublic(OldPost post, PostPlace place) =>
        post.State == OldState.Visible && tally.Markup.PublicTopics.Contains(place.Topic);

    /// <summary>One text must not end the import of all others. Its post keeps its place.</summary>
    private string TextOf(OldPost post, OldKind kind, PostLinks own)
    {
        try
        {
            var text = post.Text(own);
            tally.Import(kind);
            return text;
        }
        catch (Exception e) when (e is not (OperationCanceledException or OutOfMemoryException or IOException or UsageException))
        {
            tally.LeaveOut(kind, "the text cannot be converted");
            tally.Note($"The text of the {kind.ToString().ToLowerInvariant()} {post.Key} cannot be converted: {e.Message}");
            return "*(the text of this post cannot be read)*";
        }
    }

    private IEnumerable<MovedObject> Likes(OldPost post, Guid id)
    {
        if (post.Likes.Count == 0)
            return [];
        List<Guid> people = [.. post.Likes.Select(ids.Account).OfType<Guid>().Distinct()];
        tally.Import(OldKind.Like, people.Count);
        tally.LeaveOut(OldKind.Like, "by unknown people, or repeated", post.Likes.Count - people.Count);
        return people.Select(person =>
            MovedObject.About(
                id,
                "reaction",
                $"{person:N}",
                new()
                {
                    ["post"] = id,
                    ["author"] = person,
                    ["kind"] = "like",
                    ["given"] = true,
                }
            )
        );
    }

    private string InReport(OldFile file, OldPost post, PostPlace place) =>
        IsPublic(post, place)
            ? $"\"{OldText.Line(file.Name, MaxReportedName, "file")}\" in post {post.Key}"
            : $"a file in post {post.Key}, which is not public";
}
