using Connect.BoardWeb.Data.Acts;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Moderation.Holds;
using Connect.BoardWeb.Moderation.Providers;
using Connect.Node.Decisions;
using Xunit;

namespace Connect.BoardWeb.Tests.Access;

public sealed class HoldRuleTests
{
    [Fact]
    public void A_suspension_holds_what_the_person_has_granted_on_the_other_side()
    {
        var (account, other) = (Guid.CreateVersion7(), Guid.CreateVersion7());
        var end = new Act(ProviderSignIns.Suspension(Guid.CreateVersion7(), account, isSuspended: true)) { Subject = account };
        var grant = new Act(new NewDecision(Guid.CreateVersion7(), other, AccountKinds.Banned, "", account, ""))
        {
            Origin = 2,
            Turn = 1,
            Account = account,
            Role = "administrator",
        };

        Assert.True(HoldRule.Ends(end with { Origin = 1, Turn = 1 }, grant, hasLostChannel: false));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_end_of_a_session_holds_its_grants_also_after_the_account_is_closed(bool isClosed)
    {
        var (account, other, id) = (Guid.CreateVersion7(), Guid.CreateVersion7(), Guid.CreateVersion7());
        var row = new NewEndedSession(id, account, DateTimeOffset.UtcNow);
        var end = new Act(isClosed ? new NewEndedSession(id, id, DateTimeOffset.UnixEpoch) : row)
        {
            Origin = 1,
            Turn = 1,
            Account = account,
            Subject = Act.SessionOf(row),
        };
        var grant = new Act(new NewDecision(Guid.CreateVersion7(), other, AccountKinds.Banned, "", account, ""))
        {
            Origin = 2,
            Turn = 1,
            Account = account,
            Credential = end.Subject,
        };

        Assert.True(HoldRule.Ends(end, grant, hasLostChannel: false));
        Assert.False(HoldRule.Ends(end, grant with { Account = other }, hasLostChannel: false));
    }
}
