using System.Text.Json.Nodes;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Database;
using Connect.Node.Decisions;
using Connect.Node.Moving;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Features.OldAddresses.Dumps;

/// <summary>Decides on the changes of facts. What allows less always applies. What allows more needs a newer dump. Neither that nor any
/// other change replaces what somebody has chosen on this board.</summary>
internal sealed class FactChanges(ChangeContext context)
{
    private static readonly string[] OfErasable = ["subject", "account", "author", "post"];

    /// <param name="item">Its id has the digest.</param>
    public ChangePlan Set(FactKind kind, JsonObject item, ForumChange change)
    {
        // The answer must not depend on who takes part.
        if (kind.Table == CoreTables.Participant && StoredRows.OfTopics(context.Connection, item.IdIn("topic")).Count > 0)
            return ChangePlan.Kept("an import adds nobody to a conversation that exists");
        var digest = FactId.DigestOf(item.IdIn("id"));
        if (kind.Latest(context.Connection, item, isImported: true) is { } known && FactId.DigestOf(known.IdIn("id")) == digest)
            return ChangePlan.Same;
        if (change.YieldsToRole && HasLocalRole(item.IdIn("subject")))
            return ChangePlan.ChangedHere;
        var polls = new VotedPolls(context.Connection);
        if (kind == FactKinds.Poll && polls.WouldLoseVotes(item))
            return ChangePlan.Kept("votes of this board would not count any more");
        if (kind.Table == CoreTables.Vote && change.Choices is { } choices && !polls.TryAdapt(item, [.. choices]))
            return ChangePlan.Kept("the poll has other choices on this board");
        return Decide(kind, item, digest, change.IsLast ? context.Now.AddMilliseconds(1) : null);
    }

    public ChangePlan Unset(FactKind kind, Guid row)
    {
        if (
            kind.Find(context.Connection, row) is not { } item
            || kind.Latest(context.Connection, item, isImported: true)?.IdIn("id") != row
        )
            return ChangePlan.Same;
        if (kind.Table == CoreTables.Decision)
            item = Undone(item);
        else
            foreach (var (field, value) in JsonNode.Parse(kind.Undone)!.AsObject())
                item[field] = value?.DeepClone();
        // With another author, the row would ask the person back.
        if (kind.Table == CoreTables.Participant)
            item["author"] = item.TextIn("account");
        return Decide(kind, item, null, null);
    }

    /// <summary>A decision that follows from a change, but is no fact of the dump.</summary>
    public ChangePlan Decide(Guid subject, string property, string value, string reason = "") =>
        Decide(FactKinds.Decision, context.Decision(subject, property, value, reason), null, null);

    /// <summary>True if somebody has chosen the readers of a channel on this board, or else its writers.</summary>
    public bool HasLocalRights(Guid channel, bool ofReaders = true) =>
        context
            .Decisions.History(context.Connection, [channel])
            .Exists(d => !d.IsImported && (ofReaders ? IsAboutReading(d.Property) : ChannelRules.IsAboutWriting(d.Property)));

    private static bool IsAboutReading(string property) =>
        property is DecisionProperty.ChannelAudience or DecisionProperty.Deleted || NamedPeople.IsProperty(property);

    private bool HasLocalRole(Guid account) =>
        context.Decisions.History(context.Connection, [account], DecisionProperty.Role).Exists(d => !d.IsImported);

    private JsonObject Undone(JsonObject decision)
    {
        var (property, value) = (decision.TextIn("property"), decision.TextIn("value"));
        return context.Decision(decision.IdIn("subject"), property, DecisionKinds.ValuesOf(property).Initial(value));
    }

    private static bool IsModerating(string property) => NamedPeople.IsProperty(property, NamedPeople.OfModerators);

    /// <summary>As <see cref="Choose"/> takes it, without regard to the parent of a channel.</summary>
    private long? GainOf(string property, JsonObject item, JsonObject? current)
    {
        var values = DecisionKinds.ValuesOf(property);
        return values.EffectOf(current is null ? null : Meant(current), Meant(item), context.Now) switch
        {
            _ when !values.IsState => null,
            Effect.None => 0,
            Effect.Restricts => -1,
            _ => 1,
        };

        string Meant(JsonObject decision)
        {
            var value = decision.TextIn("value");
            if (property == DecisionProperty.ChannelAudience)
                return AudienceValues.Parse(value).Audience;
            return decision.IdIn("author") == decision.IdIn("subject") ? values.IfOwn(value) : value;
        }
    }

    private ChangePlan Decide(FactKind kind, JsonObject item, long? digest, DateTimeOffset? time)
    {
        if (context.IsAnyErased(OfErasable.Where(item.ContainsKey).Select(item.IdIn).Where(id => id != context.Forum)))
            return ChangePlan.Same;
        // People's own choices keep the time of the dump. So those of this board win, and no answer tells who is in a conversation.
        if (kind.IsPersonal)
        {
            var earlier = kind.Latest(context.Connection, item, isImported: true)?.IdIn("id");
            return ChangePlan.Apply(context.Stamped(item, earlier, digest, Uuid7.TimeOf(item.IdIn("id"))));
        }
        var current = kind.Latest(context.Connection, item);
        var isLocal = current is not null && kind.Latest(context.Connection, item, isImported: false) is not null;
        var apply = ChangePlan.Apply(context.Stamped(item, current?.IdIn("id"), digest, time));
        if (kind.Table == CoreTables.Decision)
            return DecideOn(item, current, isLocal, apply);
        return Choose(item.ContainsKey("present") ? item.IsSet("present").CompareTo(current.IsSet("present")) : null, isLocal, apply);
    }

    /// <param name="gain">Above 0 if the change allows more; null if it is not about rights.</param>
    private ChangePlan Choose(long? gain, bool isLocal, ChangePlan apply) =>
        gain switch
        {
            < 0 => apply,
            0 when isLocal => ChangePlan.Same,
            _ when isLocal => ChangePlan.ChangedHere,
            > 0 when !context.MayWiden => ChangePlan.Wider,
            _ => apply,
        };

    private ChangePlan DecideOn(JsonObject item, JsonObject? current, bool isLocal, ChangePlan apply)
    {
        var (subject, property) = (item.IdIn("subject"), item.TextIn("property"));
        var gain = GainOf(property, item, current);
        if (subject == context.By && (gain < 0 || property == DecisionProperty.Refused))
            return ChangePlan.Kept("it would lock out the account that imports");
        // A name adds nothing to an audience of all members. It comes before the decision that narrows the audience to the names.
        if (gain > 0 && !isLocal && DecisionKinds.Of(property)?.NamesFor is { } right && AudienceOf(subject, right) < Audience.People)
            return apply;
        if (gain > 0 && IsModerating(property))
            return ChooseModerator(subject, item.TextIn("value"), isFirst: current is null, apply);
        if (property == DecisionProperty.ChannelAudience && ChannelRules.Parse(current?.TextIn("value")).Parent is { } parent)
        {
            var (audience, next) = ChannelRules.Parse(item.TextIn("value"));
            // The old parent can be what keeps readers out.
            if (next != parent && Choose(1, HasLocalRights(subject) || HasLocalRights(parent), apply) is { IsDone: false } kept)
                return gain < 0 ? kept with { Objects = Decide(subject, property, Below(audience, parent)).Objects } : kept;
        }
        if (gain > 0 && (IsAboutReading(property) || ChannelRules.IsAboutWriting(property)))
            isLocal |= HasLocalRights(subject, IsAboutReading(property));
        return Choose(gain, isLocal, apply);

        static string Below(Audience audience, Guid parent) =>
            Audiences.NameOf(audience) + ChannelRules.In + DecisionProperty.IdText(parent);
    }

    /// <summary>A first naming needs no newer dump, because earlier releases imported no moderators of channels. It opens none.</summary>
    private ChangePlan ChooseModerator(Guid channel, string value, bool isFirst, ChangePlan apply)
    {
        var isLocal = context.Decisions.History(context.Connection, [channel]).Exists(d => !d.IsImported && IsModerating(d.Property));
        if (NamedPeople.AccountOf(value) is { } named && HasOthers(named))
            return ChangePlan.Kept("on this board, the group has further people or is open to join");
        return isFirst && !isLocal ? apply : Choose(1, isLocal, apply);
    }

    private bool HasOthers(Guid group)
    {
        var sql = $"""
            SELECT EXISTS (SELECT 1 FROM group_member m WHERE m.group_id = @id AND m.present AND m.node <> {ImportedRow.Origin})
              OR {Folding.Decided("@id", GroupProperty.Joining)} = '{Group.NameOf(Joining.Open)}'
            """;
        return context.Connection.ExecuteScalar<bool>(sql, new { id = Ids.Bytes(group) });
    }

    private Audience AudienceOf(Guid channel, string right) =>
        ChannelRules.Parse(FactKinds.Decision.Latest(context.Connection, context.Decision(channel, right, ""))?.TextIn("value")).Audience;
}
