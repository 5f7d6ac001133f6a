using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Publishing.Gate;

/// <summary>For a feature with decisions that bring earlier words back into topics.</summary>
public interface IReturningWords
{
    /// <summary>The topics that get words back by a new decision, each with the id of the row that took them away.</summary>
    IAsyncEnumerable<(Guid Topic, Guid Gone)> OfAsync(Guid subject, string kind, string value);
}

/// <summary>Finds what new rows would open, move or bring back, and lets <see cref="MoreReaders"/> compare the readers of each.</summary>
public sealed class RowReaders(
    MoreReaders readers,
    AlikeTopics alike,
    TopicReader topics,
    ChannelReader channels,
    PostReader posts,
    ReturningFiles files,
    GroupDirectory groups,
    BoardSettingsReader settings,
    BoardDatabase database,
    IEnumerable<IReturningWords> features
)
{
    /// <summary>A refusal that no confirmation ends, else the first question, else null. New posts need no query.</summary>
    public async ValueTask<Refusal?> OfAsync(Viewer actor, IReadOnlyList<NewRow> rows)
    {
        if (!ActorScope.Current.Undoes && !rows.Any(row => row.Table == CoreTables.Decision || IsRestoration(row)))
            return null;
        Refusal? question = null;
        await foreach (var refusal in AllAsync(actor, rows))
        {
            if (refusal is not null && (!refusal.IsQuestion || actor.May(Right.AddReaders)))
                return refusal;
            question ??= refusal;
        }
        return question;
    }

    /// <summary>The topics and channels that the rows change, or bring something to.</summary>
    public async Task<List<Guid>> PlacesOfAsync(IReadOnlyList<NewRow> rows)
    {
        var subjects = rows.Select(row => IsRestoration(row) ? row.IdIn("post_id") : EarlierWords.In(row)?.Subject).OfType<Guid>().ToList();
        foreach (var row in rows.Where(row => row.Table == CoreTables.Decision))
        {
            var (subject, property, value) = (row.IdIn("subject_id"), (string)row["property"]!, (string)row["value"]!);
            subjects.AddRange(subject, property == DecisionProperty.Channel ? DecisionProperty.ChannelOf(value, subject) : subject);
            foreach (var feature in features)
            await foreach (var (topic, _) in feature.OfAsync(subject, property, value))
                subjects.Add(topic);
        }
        return [.. (await PlacesAsync(subjects)).Values.Distinct()];
    }

    private static bool IsRestoration(NewRow row) => row.Table == CoreTables.PostRevision && row["kind"] is RevisionKind.Restore;

    private static bool IsAboutReaders(string property) =>
        property is DecisionProperty.ChannelAudience or DecisionProperty.Deleted
        || NamedPeople.IsProperty(property)
        || NamedPeople.IsProperty(property, NamedPeople.OfModerators);

    private static bool Shows(Dictionary<string, string>? values) => values?.GetValueOrDefault(DecisionProperty.Hidden) is "";

    private async IAsyncEnumerable<Refusal?> AllAsync(Viewer actor, IReadOnlyList<NewRow> rows)
    {
        var decided = new Dictionary<Guid, Dictionary<string, string>>();
        foreach (var row in rows.Where(row => row.Table == CoreTables.Decision))
        {
            decided.TryAdd(row.IdIn("subject_id"), []);
            decided[row.IdIn("subject_id")][(string)row["property"]!] = (string)row["value"]!;
        }
        List<Guid> approved = [];
        foreach (var (subject, values) in decided.ExceptBy(rows.Select(row => row.Id), of => of.Key))
        {
            if (values.TryGetValue(DecisionProperty.PostsMoved, out var moved))
                yield return await OfMoveAsync(actor, subject, Guid.Parse(moved.Split(' ')[0]), rows, decided);
            // A merged topic has no public post. It is shown again for those that a move brings.
            var shows = Shows(values) && !values.ContainsKey(DecisionProperty.MergedInto);
            if (shows || values.ContainsKey(DecisionProperty.Channel) || values.ContainsKey(DecisionProperty.TopicAudience))
                yield return await OfTopicOrFileAsync(actor, subject, values);
            if (values.GetValueOrDefault(DecisionProperty.Review) is Approval.Approved)
                approved.Add(subject);
            if (values.Keys.Any(IsAboutReaders))
                yield return await OfChannelAsync(subject, values);
            if (groups.Known.Find(subject) is { } group)
                yield return await readers.OfGroupAsync(group, With(group, values), default);
            if (values.GetValueOrDefault(EntrySettings.MembersOnlyProperty) is "" && settings.Current.Entry.MembersOnly)
                yield return MoreReaders.OfRights(T["MoreReadersOfBoard"]);
            if (subject == BoardSettings.Subject)
                yield return await OfProvidersAsync(values);
            foreach (var returning in features.SelectMany(feature => values.Select(d => feature.OfAsync(subject, d.Key, d.Value))))
            await foreach (var (topic, gone) in alike.DistinctAsync(returning))
            {
                // Removed posts cannot be changed, but the rest of a removed topic can.
                var place = values.ContainsKey(Removal.Property) ? await topics.FindAsync(topic, Viewer.Staff, default) : null;
                yield return await readers.OfReturningAsync(topic, [gone], default, place?.Removal is null ? null : place);
            }
        }
        if (approved.Count > 0)
            foreach (var answer in await readers.OfApprovalsAsync(actor, await PlacesAsync(approved), default))
                yield return answer;
        var restored = await posts.Uncounted.UncheckedAsync([.. rows.Where(IsRestoration).Select(row => row.IdIn("post_id"))], default);
        foreach (var ofTopic in restored.Values.Where(post => post.State.Deleted is { Other: null }).GroupBy(post => post.Topic))
            yield return await readers.OfRestoredAsync(actor, [.. ofTopic], Shows(decided.GetValueOrDefault(ofTopic.Key)), default);
        // The words of a move are the present ones.
        if (ActorScope.Current.Undoes && !decided.Values.Any(values => values.ContainsKey(DecisionProperty.PostsMoved)))
            yield return await OfEarlierWordsAsync([.. rows.Select(EarlierWords.In).OfType<EarlierWords>()], decided);
    }

    /// <summary>For the end of the last required provider, and for a claim that brings people into a group.</summary>
    private async Task<Refusal?> OfProvidersAsync(Dictionary<string, string> values)
    {
        if (settings.Current.Providers is { IsOn: true } rules && rules.Decisions.All(d => values.GetValueOrDefault(d.Property) is ""))
            return MoreReaders.OfRights(T["Ours.AskOff"]);
        var mapped = values.Where(d => DecisionKinds.Of(d.Key)?.Name == ProviderKinds.OfGroups).Select(d => ClaimRule.Parse(d.Value));
        if (mapped.FirstOrDefault(found => found is not null) is not { Group: { } id } rule)
            return null;
        List<string> effects = [T["Ours.AskMap", rule.Condition, groups.Known.Find(id)?.Name]];
        if ((await channels.AllAsync(Viewer.Staff, default)).FindAll(c => c.Rules.Read.Named.Contains(id)) is [_, ..] read)
            effects.Add(T["Ours.AskMapReads", string.Join(", ", read.Select(channel => channel.FullTitle))]);
        if (await readers.ModeratedByAsync(id, default) is { } moderated)
            effects.Add(T["Ours.AskMapModeration", moderated]);
        return MoreReaders.OfRights(string.Join(' ', effects));
    }

    private async Task<Refusal?> OfEarlierWordsAsync(List<EarlierWords> all, Dictionary<Guid, Dictionary<string, string>> decided)
    {
        var places = await PlacesAsync(all.ConvertAll(words => words.Subject));
        foreach (var there in all.GroupBy(words => places[words.Subject]))
        {
            if (await database.ReadAsync(c => there.Select(words => words.ReadGone(c)).OfType<Guid>().ToList()) is not [_, ..] gone)
                continue;
            if (groups.Known.Find(there.Key) is { } group)
            {
                foreach (var row in gone)
                    if (await readers.OfGroupAsync(group, With(group, decided[group.Id]), default, row) is { } question)
                        return question;
            }
            else if (await readers.OfReturningAsync(there.Key, gone, default) is { } question)
                return question;
        }
        return null;
    }

    /// <summary>By subject: the topic of a post, or else the subject itself.</summary>
    private async Task<Dictionary<Guid, Guid>> PlacesAsync(List<Guid> subjects)
    {
        var found = await posts.Uncounted.UncheckedAsync([.. subjects.Distinct()], default);
        return subjects.Distinct().ToDictionary(id => id, id => found.GetValueOrDefault(id)?.Topic ?? id);
    }

    private static Group With(Group group, Dictionary<string, string> values) =>
        group with
        {
            Visibility = Group.AudienceNamed(values.GetValueOrDefault(GroupProperty.Visibility)) ?? group.Visibility,
            Joining = Group.JoiningNamed(values.GetValueOrDefault(GroupProperty.Joining)) ?? group.Joining,
            IsDeleted = values.TryGetValue(GroupProperty.Deleted, out var deleted) ? deleted.Length > 0 : group.IsDeleted,
        };

    private async Task<Refusal?> OfTopicOrFileAsync(Viewer actor, Guid subject, Dictionary<string, string> values)
    {
        if (await topics.FindAsync(subject, Viewer.Staff, default) is not { } topic)
            return await files.QuestionAsync(subject, default);
        var channel = DecisionProperty.ChannelOf(values.GetValueOrDefault(DecisionProperty.Channel), topic.Channel);
        var audience = values.TryGetValue(DecisionProperty.TopicAudience, out var own) ? Audiences.Of(own) : topic.Audience;
        return await readers.OfTopicAsync(actor, topic, channel, audience, Shows(values), default);
    }

    private async Task<Refusal?> OfChannelAsync(Guid id, Dictionary<string, string> values)
    {
        var channel = await channels.FindAsync(id, Viewer.Staff, default) ?? throw new NotArrivedException();
        var kept = channel.State.All.Where(d => !values.ContainsKey(d.Property)).Select(d => (d.Property, d.Value));
        var rules = ChannelRules.Of([.. kept, .. values.Select(value => (value.Key, value.Value))]);
        return (await readers.OfChannelAsync(channel, rules, default)).Question;
    }

    private async Task<Refusal?> OfMoveAsync(
        Viewer actor,
        Guid source,
        Guid target,
        IReadOnlyList<NewRow> rows,
        Dictionary<Guid, Dictionary<string, string>> decided
    )
    {
        var from = await topics.FindAsync(source, Viewer.Staff, default) ?? throw new NotArrivedException();
        if (from.IsMergedByEarlierRelease)
            from = PostMoving.AsShown(from);
        if (rows.FirstOrDefault(row => row.Id == target) is { } created)
        {
            var audience = Audiences.Of(decided.GetValueOrDefault(target)?.GetValueOrDefault(DecisionProperty.TopicAudience));
            return (await readers.OfMoveAsync(actor, from, created.IdIn("channel_id"), audience, default)).Question;
        }
        var to = await topics.FindAsync(target, Viewer.Staff, default) ?? throw new NotArrivedException();
        return (await readers.OfMoveAsync(actor, from, to.Channel, to.Audience, default)).Question;
    }
}
