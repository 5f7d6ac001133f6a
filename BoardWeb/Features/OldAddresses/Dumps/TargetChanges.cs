using System.Globalization;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Database;
using Connect.Node.Moving;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Features.OldAddresses.Dumps;

/// <summary>Decides on the changes of accounts, groups, channels, topics, posts and files. Each is written together with a new row of its
/// address, so the next import knows exactly what is done.</summary>
internal sealed class TargetChanges(ChangeContext context)
{
    public const string Gone = "It is no longer in the old forum.";

    /// <summary>What the board itself decides about an account during an import.</summary>
    private static readonly string[] OfImports = [DecisionProperty.Imported, AccountProperty.ImportedSignIn, AccountProperty.Homonym];

    private readonly FactChanges _facts = new(context);
    private readonly PostChanges _posts = new(context);

    /// <exception cref="FormatException">The change is not valid.</exception>
    public ChangePlan Plan(ForumChange change)
    {
        if (FactKinds.Address.Find(context.Connection, change.Row) is not { } row || row.IdIn("forum") != context.Forum)
            return ChangePlan.Kept("this node does not have its earlier import");
        var before = FactKinds.Address.Latest(context.Connection, row)!;
        var after = Changed(before.DeepClone().AsObject(), change);
        if (before.ToJsonString() == after.ToJsonString())
            return ChangePlan.Same;
        var target = before.IdIn("target");
        var kind = Enum.TryParse<OldPlace>(before.TextIn("kind"), ignoreCase: true, out var known) ? known : OldPlace.Path;
        var plan = change.Change switch
        {
            ForumChange.Remove => Remove(kind, target),
            ForumChange.Restore => Restore(kind, target),
            ForumChange.Edit when change.Text is { } text => Edit(kind, target, text, change.IsConversion),
            ForumChange.Move when kind == OldPlace.Topic => Move(target, change.Place),
            _ => ChangePlan.Same,
        };
        // Rows of addresses compete only with each other. They keep their old time, which is good for the index.
        var last = before.IdIn("id");
        return plan.IsDone ? ChangePlan.Apply([.. plan.Objects, context.Stamped(after, last, time: Uuid7.TimeOf(last))]) : plan;
    }

    private static JsonObject Changed(JsonObject address, ForumChange change)
    {
        if (change.Change is ForumChange.Remove or ForumChange.Restore)
            address["present"] = change.Change == ForumChange.Restore;
        else if (change.Change == ForumChange.Move)
            address["place"] = change.Place.ToString();
        else
            (address["digest"], address["source"], address["number"]) = (change.Digest, change.Source, change.Number);
        return address;
    }

    private ChangePlan Remove(OldPlace kind, Guid id) =>
        kind switch
        {
            OldPlace.Person => RemoveAccount(id),
            OldPlace.Group => _facts.Decide(id, GroupProperty.Deleted, DecisionProperty.Yes, Gone),
            OldPlace.Channel when RulesOf(id) is var rules => ChangePlan.Apply([
                .. (rules with { IsDeleted = true })
                    .ChangesFrom(rules)
                    .SelectMany(d => _facts.Decide(id, d.Property, d.Value, Gone).Objects),
            ]),
            OldPlace.Topic or OldPlace.File => _facts.Decide(id, DecisionProperty.Hidden, DecisionProperty.Yes, Gone),
            OldPlace.Post or OldPlace.PostPart => _posts.Delete(id),
            _ => ChangePlan.Same,
        };

    /// <summary>A restored channel is for moderators until the audience of the dump follows.</summary>
    private ChangePlan Restore(OldPlace kind, Guid id) =>
        kind switch
        {
            OldPlace.Person => _facts.Decide(id, DecisionProperty.Banned, ""),
            OldPlace.Group => _facts.Decide(id, GroupProperty.Deleted, ""),
            OldPlace.Channel => _facts.Decide(id, DecisionProperty.Deleted, ""),
            OldPlace.Topic or OldPlace.File => _facts.Decide(id, DecisionProperty.Hidden, ""),
            OldPlace.Post or OldPlace.PostPart => _posts.Restore(id),
            _ => ChangePlan.Same,
        };

    private ChangePlan Edit(OldPlace kind, Guid id, string text, bool isConversion) =>
        kind switch
        {
            OldPlace.Person when !IsFree(text, id) => ChangePlan.Kept("the name is not possible here, or somebody else has it"),
            OldPlace.Person => _facts.Decide(id, DecisionProperty.Name, NameQueries.ValueOf(text)),
            OldPlace.Channel or OldPlace.Topic => _facts.Decide(id, DecisionProperty.Title, text),
            OldPlace.Post or OldPlace.PostPart => _posts.Edit(id, text, isConversion),
            _ => ChangePlan.Same,
        };

    private bool IsFree(string name, Guid account) =>
        AccountName.Fault(name) is null
        && NameQueries.Owners(context.Connection, [AccountName.KeyOf(name)]).TrueForAll(o => o.Account == account);

    /// <summary>Closing cannot be undone. So an account with which anything has happened on this board is only banned.</summary>
    private ChangePlan RemoveAccount(Guid id)
    {
        const string HasToken = "EXISTS (SELECT 1 FROM api_token t WHERE t.account_id = a.id)";
        var sql = $"SELECT {Delegation.IsUsed} OR {HasToken} FROM account a WHERE a.id = @id";
        var isUsed =
            context.Connection.ExecuteScalar<bool>(sql, new { id = Ids.Bytes(id) })
            || context.Decisions.History(context.Connection, [id]).Exists(d => !d.IsImported && !OfImports.Contains(d.Property));
        return isUsed || id == context.By
            ? _facts.Decide(id, DecisionProperty.Banned, Uuid7.LatestTime.UtcDateTime.ToString("O", CultureInfo.InvariantCulture), Gone)
            : _facts.Decide(id, DecisionProperty.Erased, Erasure.Account, Gone);
    }

    /// <summary>A topic that cannot follow must still lose the readers that it has lost in the old forum.</summary>
    private ChangePlan Move(Guid topic, Guid to)
    {
        var (connection, move) = (context.Connection, context.Decision(topic, DecisionProperty.Channel, DecisionProperty.IdText(to)));
        var opened = StoredRows.OfTopics(connection, topic).FirstOrDefault()?.Place;
        if (opened is null || opened == Conversations.Channel || to == Conversations.Channel)
            return ChangePlan.Kept("it is in no channel");
        var latest = FactKinds.Decision.Latest(connection, move);
        var from = DecisionProperty.ChannelOf(latest?.TextIn("value"), opened.Value);
        if (from == to)
            return ChangePlan.Same;
        var rules = RulesOf(from);
        var (before, after) = (rules.ReadersWith(RulesOf, null), RulesOf(to).ReadersWith(RulesOf, null));
        var (gains, loses) = (after.Exceeds(before), before.Exceeds(after));
        var isLocal =
            FactKinds.Decision.Latest(connection, move, isImported: false) is not null
            || (gains && (_facts.HasLocalRights(from) || (rules.Parent is { } parent && _facts.HasLocalRights(parent))));
        if ((loses && !gains) || (!isLocal && (!gains || context.MayWiden)))
            return ChangePlan.Apply(context.Stamped(move, latest?.IdIn("id")));
        if (!loses)
            return isLocal ? ChangePlan.ChangedHere : ChangePlan.Wider;
        return ChangePlan.Kept("the new channel has other readers, so now only moderators see the topic") with
        {
            Objects =
                AudienceOf(topic) == Audience.Moderators
                    ? []
                    : _facts
                        .Decide(
                            topic,
                            DecisionProperty.TopicAudience,
                            Audiences.ValueOf(Audience.Moderators),
                            "It was moved in the old forum."
                        )
                        .Objects,
        };
    }

    private Audience AudienceOf(Guid topic) =>
        Audiences.Of(context.Decisions.Of(context.Connection, topic).Text(DecisionProperty.TopicAudience));

    private ChannelRules RulesOf(Guid channel) =>
        ChannelRules.Of(context.Decisions.Of(context.Connection, channel).All.Select(d => (d.Property, d.Value)));
}
