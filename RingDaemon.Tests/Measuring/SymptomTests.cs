using Connect.LoadTests.Failures.Nemesis;
using Connect.Node.Ring;

namespace Connect.RingDaemon.Tests.Measuring;

public sealed class SymptomTests
{
    [Fact]
    public void Only_the_right_problem_of_the_right_node_names_a_fault()
    {
        var (symptom, right) = (Symptom.Down("n2", "mysql"), new RingProblem("n2", "database server down", "", ""));
        Assert.Null(symptom.FindIn([right with { Node = "n1" }, right with { Problem = "daemon down" }], warnings: [right]));
        Assert.Equal(right, symptom.FindIn([right], warnings: []));
    }

    [Fact]
    public void The_audit_entry_of_an_earlier_fault_does_not_count()
    {
        var (symptom, entry) = (
            new Symptom("read_only", "n1"),
            new AuditEntry(DateTimeOffset.UnixEpoch, "n1", "open", "read_only", "done")
        );
        Assert.Equal(entry, symptom.FindIn([entry], entry.At));
        Assert.Null(symptom.FindIn([entry], entry.At.AddSeconds(1)));
    }
}
