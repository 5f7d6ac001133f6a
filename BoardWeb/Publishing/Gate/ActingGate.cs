using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Reading.Messages;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Publishing.Gate;

/// <summary>The gate for acting (docs/adr/0072): rows are written only if their actor has the right to each effect, and has agreed to
/// further readers. Actions ask the same questions earlier, to give better answers.</summary>
internal sealed class ActingGate(
    SubjectRights subjects,
    RowReaders readers,
    TopicDirectory directory,
    InvitationGroups groups,
    ParticipantHistory participants,
    AccountReader accounts,
    BoardSettingsReader settings,
    TimeProvider time,
    ILogger<ActingGate> log
) : IWriteCheck
{
    public static void Add(IServiceCollection services) =>
        services
            .AddSingleton<SubjectRights>()
            .AddSingleton<RowReaders>()
            .AddSingleton<AlikeTopics>()
            .AddSingleton<ReturningFiles>()
            .AddSingleton<ActingGate>()
            // It reads through services that also write.
            .AddSingleton(provider => new Lazy<IWriteCheck>(provider.GetRequiredService<ActingGate>));

    public async ValueTask CheckAsync(Actor actor, IReadOnlyList<NewRow> rows)
    {
        var (user, isImport) = (actor.User!, actor.Job == Actor.Import);
        var (rights, open) = (new RowRights(actor, rows, directory.Known.Contains), new List<NeededRight>());
        foreach (var need in isImport ? [new(Right.Import)] : rights.All)
        {
            if (user.WhyBarred(need.Right) is { } why)
                throw new NotAllowedException(why);
            var right = need.Right == Right.CreateChannel && settings.Current.MembersCreateChannels ? Right.Contribute : need.Right;
            if (SubjectRights.NeedsSubject(need) || !user.May(right, isOwner: rights.IsOwn(need.Subject)))
                open.Add(need);
        }
        if (open.Count > 0)
            await subjects.RemoveHeldAsync(user, open);
        if (open is [var lacking, ..])
            throw Lacks(actor, lacking);
        if (isImport)
            return;
        if (rows.Any(IsJoining))
            await CheckJoiningAsync(actor, rights, rows);
        foreach (var row in rows.Where(row => row.Table == CoreTables.Participant && row["present"] is true))
            if (rights.IsOwn(row.IdIn("account_id")) && !rights.IsNew(row.IdIn("topic_id")))
                await CheckReturnAsync(actor, row.IdIn("topic_id"));
        if (actor.AllowsMoreReaders && user.May(Right.AddReaders))
            return;
        if (await readers.OfAsync(user, rows) is { } refusal && !(refusal.IsQuestion && actor.AllowsMoreReaders))
            throw new NotAllowedException(refusal.Reason, refusal.IsQuestion);
    }

    private static bool IsJoining(NewRow row) => row.Table == CoreTables.GroupMember && row["present"] is true;

    /// <summary>An invitation has the rights that its creator has when it is used.</summary>
    private async Task CheckJoiningAsync(Actor actor, RowRights rights, IReadOnlyList<NewRow> rows)
    {
        foreach (var joining in rows.Where(IsJoining).GroupBy(row => (Group: row.IdIn("group_id"), By: row.IdIn("author_id"))))
        {
            var (user, group) = (actor.User!, joining.Key.Group);
            if (rights.UsesInvitation && await accounts.FindAsync(joining.Key.By, CancellationToken.None) is { } creator)
                user = Identity.Of(creator, "link", time.GetUtcNow());
            var isAllowed =
                user.May(Right.AppointModerators)
                || await groups.MayAddAsync(user, group, CancellationToken.None)
                || (joining.All(row => row.IdIn("account_id") == actor.Account) && await groups.IsOpenAsync(group, CancellationToken.None));
            if (!isAllowed)
                throw Lacks(actor, new(Right.RunGroup, group));
        }
    }

    /// <summary>People add themselves to a conversation only if they were asked back, or are in it with their other account.</summary>
    private async Task CheckReturnAsync(Actor actor, Guid topic)
    {
        var people = await participants.CurrentAsync(topic, CancellationToken.None);
        if (!people.Exists(p => (p.Person == actor.Account || p.Person == actor.Claimed) && (p.IsPresent || p.IsInvited)))
            throw Lacks(actor, new(Right.Post, topic));
    }

    /// <summary>Either something has changed since the action asked, or the action has not asked.</summary>
    private NotAllowedException Lacks(Actor actor, NeededRight need)
    {
        log.LogWarning("A write of {Account} was refused: no right to {Effect} ({Subject}).", actor.Account, need.Right.Name, need.Subject);
        return new(T["Error403Advice"]);
    }
}
