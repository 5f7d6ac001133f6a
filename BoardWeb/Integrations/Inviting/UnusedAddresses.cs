using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Inviting;

/// <summary>Erases the addresses of invitations that have ended without being used. The node that sends mail writes the decisions, and
/// each daemon applies them.</summary>
public sealed class UnusedAddresses(
    BoardDatabase database,
    InvitationTable table,
    Invitations invitations,
    AccountCache accounts,
    BoardSettingsReader settings,
    SenderSelection sender,
    WriteBatcher writes,
    TimeProvider time
) : IJobSource
{
    /// <summary>The number of invitations in one query, and of erasures in one transaction.</summary>
    private const int AtOnce = 200;

    /// <summary>For this time after the end, the sender can see who has not joined, and a revocation can be undone. 30 days.</summary>
    private static readonly TimeSpan KeptFor = TimeSpan.FromDays(30);

    /// <summary>The emails with an address whose invitation was never used, and has had no change since <c>@before</c>.</summary>
    private static readonly string Unused = $"""
        SELECT x.id, x.invitation_id FROM invitation_mail x
        WHERE x.state = '{InvitationMail.Due}' AND x.id < @before AND x.address <> '' AND NOT {Folding.Ever("x.id", Erasure.Property)}
          AND NOT {Folding.Ever("x.invitation_id", InvitationTable.Used)}
          AND NOT {Folding.Ever("x.invitation_id", InvitationTable.Valid, "d.id >= @before")}
        """;

    public IEnumerable<Job> Jobs => [Job.Every("unused addresses", TimeSpan.FromHours(1), RunAsync)];

    /// <summary>The decision has no account as its author, so it is in nobody's export.</summary>
    private static NewDecision ErasureOf(Guid id, Guid mail) => new(id, mail, Erasure.Property, Erasure.InvitedAddress, mail, "");

    private async Task RunAsync(CancellationToken cancel)
    {
        if (!sender.IsThisNode || writes.Closed is not null)
            return;
        var before = time.GetUtcNow() - KeptFor;
        var values = new { before = Ids.Bytes(Uuid7.LowestAt(before)) };
        var unused = await database.ReadAsync(c => c.Query<(byte[] Id, byte[] Invitation)>(Unused, values).AsList(), cancel);
        foreach (var some in unused.Chunk(AtOnce))
        {
            var mails = some.ToLookup(row => Ids.Of(row.Invitation), row => Ids.Of(row.Id));
            List<Guid> ended = [];
            foreach (var stored in await table.FindAsync(mails.Select(mail => mail.Key), cancel))
                if (await HasEndedAsync(stored, before, cancel))
                    ended.AddRange(mails[stored.Id]);
            if (ended.Count > 0)
                await writes.WriteAsync(new(next => [.. ended.Select(mail => ErasureOf(next(), mail))]));
        }
    }

    private async Task<bool> HasEndedAsync(StoredInvitation stored, DateTimeOffset before, CancellationToken cancel)
    {
        if (stored.IsRevoked || stored.ExpiresAt <= before)
            return true;
        var ofAll = settings.Current.Revocation;
        if (stored.Revocation < ofAll)
            return ofAll < Uuid7.LowestAt(before);
        // A revoked key and a closed account end it for good.
        return await invitations.ViewAsync(stored, cancel) is { Code: null }
            || await accounts.FindAsync(stored.Creator, cancel) is { IsClosed: true };
    }
}
