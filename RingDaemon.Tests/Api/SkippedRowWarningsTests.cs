using Connect.Node.Ring;
using Connect.RingDaemon.Api;

namespace Connect.RingDaemon.Tests.Api;

public sealed class SkippedRowWarningsTests
{
    private static readonly RingProblem OfAll = new("", "skips a row", "its id is not valid", "delete it"),
        OfOne = new("", "skips another row", "it has not replicated", "");

    [Fact]
    public void What_all_members_say_is_said_once_and_about_the_ring()
    {
        var together = SkippedRowWarnings.Merge([Member("n1", OfAll), Member("n2", OfAll, OfOne)]);
        Assert.Equal([OfAll, OfOne with { Node = "n2" }], together);
        Assert.Equal("n1", Assert.Single(SkippedRowWarnings.Merge([Member("n1", OfAll)])).Node);
        Assert.Empty(SkippedRowWarnings.Merge([Member("n1"), Member("n2")]));
    }

    private static NodeReport Member(string name, params RingProblem[] warnings) =>
        new() { Name = name, Warnings = [.. warnings.Select(w => w with { Node = name })] };
}
