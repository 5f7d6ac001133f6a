using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Tags;

/// <summary>Gives tags to new and existing topics. Pages and the API share these rules.</summary>
public sealed class TagWriter(TagDirectory tags, TopicDirectory topics, ReviewPolicy review, WriteBatcher writes, TopicLocks locks)
    : ITopicField
{
    /// <summary>The name of the field in forms and in the API.</summary>
    public const string Field = "tags";

    /// <summary>For one topic, so that its row in a list stays readable. Other boards allow five by default.</summary>
    public const int MaxTags = BoardLimits.MaxTags;

    public string Name => Field;

    /// <summary>Tags are a part of the title: the same people change them. Private conversations have none.</summary>
    public static Refusal? WhyNot(TopicView topic, ClaimsPrincipal user)
    {
        if (!TopicEditing.MayRename(topic, user) && !user.May(Right.TagTopic))
            return Refusal.Forbidden(T["Tags.NotYours"]);
        return topic.IsConversation ? Invalid(T["Tags.NotInConversations"]) : null;
    }

    public object? ValueOf(IFormCollection form) => TagName.Split(form[Field]).ToList() is [_, ..] typed ? typed : null;

    public async ValueTask<TopicAddition> PlanAsync(object value, ChannelView channel, ClaimsPrincipal user, CancellationToken cancel)
    {
        var (typed, fault) = Parse((IEnumerable<string?>)value, MaxTags);
        if (fault is not null)
            return TopicAddition.Invalid(fault);
        if (typed.Count == 0)
            return new("", _ => []);
        var known = await SharedWithAsync(channel.Id, user, cancel);
        var (names, after) = (await ResolveAsync(typed, known, cancel), known.Table.LatestChange);
        // Without the names, because a repeated request can find other spellings.
        return new("", to => names.Select(name => Row(to.Next(), to.Topic, to.Author, name, after, true)))
        {
            Text = string.Join(", ", names),
        };
    }

    public bool IsIn(Guid topic, object value) =>
        Parse((IEnumerable<string?>)value, MaxTags) is (var typed, null) && typed.All(name => Has(tags.Known, topic, name));

    /// <summary>Replaces the tags of a topic. Only the differences are written, so changes on two sides of a partition add up.</summary>
    /// <exception cref="NodeBusyException">The node accepts no writes.</exception>
    public async Task<Outcome> SetAsync(ClaimsPrincipal user, TopicView topic, IEnumerable<string?> wanted, CancellationToken cancel)
    {
        if (WhyNot(topic, user) is { } refusal)
            return refusal;
        if (await locks.WhyTopicIsFixedAsync(topic, user, cancel) is { } locked)
            return Refusal.Closed(locked);
        if (writes.Closed is { } why)
            throw new NodeBusyException(why);
        var known = await SharedWithAsync(topic.Channel, user, cancel);
        var (table, me) = (known.Table, Identity.AccountOf(user)!.Value);
        var present = table.NamesOf(topic.Id).ToList();
        var (typed, fault) = Parse(wanted, Math.Max(MaxTags, present.Count));
        if (fault is not null)
            return Invalid(fault);
        var isPresent = typed.ToLookup(name => present.Exists(p => p.Id == name.Id));
        List<TagName> names = [.. isPresent[true], .. await ResolveAsync(isPresent[false], known, cancel)];
        var added = names.ExceptBy(present.Select(p => p.Id), name => name.Id).ToList();
        var taken = table.Of(topic.Id).Where(tag => !names.Exists(name => name.Id == tag.Name.Id)).Select(tag => tag.Row).ToList();
        if (added.Count + taken.Count == 0)
            return await writes.WriteAsync(Write.Nothing);
        if (added.Count > 0 && await review.ReviewEditAsync(user, "", string.Join(", ", added), cancel, new(topic.Id)) is { } refused)
            return refused with { Errors = [(Field, refused.Reason)] };
        return await writes.WriteAsync(
            new(next =>
                [
                    .. taken.Select(row => Row(next(), topic.Id, me, row.Name, row.After, false)),
                    .. added.Select(name => Row(next(), topic.Id, me, name, table.LatestChange, true)),
                ]
            )
        );
    }

    /// <summary>The tags of public topics and of this channel. What the user knows from other places, or as a moderator, must not get
    /// onto a topic without being typed.</summary>
    public async Task<VisibleTags> SharedWithAsync(Guid channel, ClaimsPrincipal user, CancellationToken cancel)
    {
        var table = await topics.CurrentAsync(cancel);
        return tags.KnownTo(Viewer.Of(user) with { IsModerator = false, Channels = default })
            .Where(topic => topic.Channel == channel || table.Shows(Viewer.Guest, topic));
    }

    private static Refusal Invalid(string fault) => Refusal.Invalid(Field, fault);

    private static NewRow Row(Guid id, Guid topic, Guid author, TagName name, Guid after, bool given) =>
        new(id, CoreTables.TopicTag, [topic, author, name.Text, after == Guid.Empty ? null : after, given]);

    private static bool Has(TagTable table, Guid topic, TagName name) => table.Of(topic).Any(tag => tag.Name.Id == name.Id);

    private static (List<TagName> Names, string? Fault) Parse(IEnumerable<string?> lists, int most)
    {
        var names = new List<TagName>();
        foreach (var typed in TagName.Split(lists))
        {
            var (name, fault) = TagName.Parse(typed);
            if (name is null)
                return ([], fault);
            if (!names.Exists(other => other.Id == name.Id))
                names.Add(name);
            if (names.Count > most)
                return ([], T["Tags.TooMany", MaxTags]);
        }
        return (names, null);
    }

    /// <summary>Existing tags keep their spelling, and a former name stands for the present one.</summary>
    private static async Task<List<TagName>> ResolveAsync(IEnumerable<TagName> typed, VisibleTags known, CancellationToken cancel)
    {
        var names = new List<TagName>();
        foreach (var name in typed)
            names.Add((await known.FindAsync(name.Id, cancel))?.Name ?? name);
        return [.. names.DistinctBy(name => name.Id)];
    }
}
