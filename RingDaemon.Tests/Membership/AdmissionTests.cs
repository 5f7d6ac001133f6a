using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Tests.Ring;
using Xunit;

namespace Connect.RingDaemon.Tests.Membership;

public class AdmissionTests
{
    private static readonly DateTimeOffset Now = new(2026, 11, 20, 12, 0, 0, TimeSpan.Zero);
    private static readonly JoinRequest Newcomer = new(
        "n4",
        Engine.MariaDB,
        "MariaDB 10.11.19",
        ServerId: 4,
        Origin: "4",
        "http://127.0.0.1:7099",
        Now,
        HoldsRing: null
    );

    private static readonly GtidSet Executed = GtidSet.Parse(Engine.MariaDB, "1-1-7,2-2-5,9-9-1");

    [Fact]
    public void A_new_node_with_an_empty_server_is_admitted() => Assert.Null(Refusal(Newcomer));

    [Fact]
    public void A_member_that_lost_its_data_is_admitted_with_its_old_name_and_a_new_id() =>
        Assert.Null(Refusal(Newcomer with { Name = "n2" }, "n1 n2! n3"));

    [Fact]
    public void A_member_that_was_rebuilt_before_its_failure_was_noticed_is_admitted() =>
        Assert.Null(Refusal(Newcomer with { Name = "n2", DaemonUrl = "http://127.0.0.1:7082" }));

    [Fact]
    public void A_node_with_this_rings_data_is_admitted() => Assert.Null(Refusal(Newcomer with { HoldsRing = "ring-a" }));

    public static TheoryData<JoinRequest, string> Unwelcome =>
        new()
        {
            { Newcomer with { Engine = Engine.MySQL, EngineVersion = "MySQL 9.7.4" }, "Set database:engine to MariaDB" },
            { Newcomer with { Clock = Now.AddSeconds(31) }, "differ by 31 s" },
            { Newcomer with { Clock = Now.AddSeconds(-31) }, "Set the clock" },
            { Newcomer with { HoldsRing = "ring-b" }, "another ring" },
            { Newcomer with { Name = "n2" }, "Choose another name" },
            { Newcomer with { ServerId = 2 }, "Give the server the id 4" },
            { Newcomer with { ServerId = 2, Origin = "2" }, "is or was used by n2" }, // a copied option file (MariaDB)
            // a member with its own old id and an empty server
            { Newcomer with { Name = "n2", ServerId = 2, Origin = "2", DaemonUrl = "http://127.0.0.1:7082" }, "is or was used by n2" },
            { Newcomer with { ServerId = 9, Origin = "9" }, "the origin 9 was already used" }, // the origin of a former member
        };

    [Theory]
    [MemberData(nameof(Unwelcome))]
    public void A_refused_node_is_told_the_reason_and_the_fix(JoinRequest request, string expected) =>
        Assert.Contains(expected, Refusal(request), StringComparison.Ordinal);

    [Fact]
    public void The_server_id_of_a_former_member_is_never_used_again()
    {
        var view = Members.View("n1 n2 n3");
        var left = view with { Members = [.. view.Members.Select(m => m.Name == "n3" ? m with { Liveness = Liveness.Left } : m)] };
        Assert.Equal(4u, Admission.NextServerId(left));
        Assert.NotNull(Admission.Refuse(Newcomer with { ServerId = 3 }, left, view.Members[0].Facts, "ring-a", Now, Executed));
    }

    [Fact]
    public void On_the_smaller_side_of_a_partition_only_a_returning_member_is_admitted()
    {
        var returning = Newcomer with { Name = "n1", DaemonUrl = "http://127.0.0.1:7081" };
        Assert.Equal("n2", OnTheSmallerSide(returning).Donor?.Name);
        Assert.Contains("it sees 1 of 2 members", OnTheSmallerSide(Newcomer).NotNow, StringComparison.Ordinal);
        // Another machine with the name of a member that may be alive on the other side.
        Assert.NotNull(OnTheSmallerSide(returning with { DaemonUrl = "http://127.0.0.1:7099" }).NotNow);
    }

    private static JoinReply OnTheSmallerSide(JoinRequest request) =>
        Admission.Judge(request, Members.View("n1! n2"), "n2", "ring-a", Now, Executed, "it sees 1 of 2 members");

    private static string? Refusal(JoinRequest request, string view = "n1 n2 n3") =>
        Admission.Refuse(request, Members.View(view), Members.View(view).Members[0].Facts, "ring-a", Now, Executed);
}
