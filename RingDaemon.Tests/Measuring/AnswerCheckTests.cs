using Connect.LoadTests.Failures.Nemesis;
using Xunit;

namespace Connect.RingDaemon.Tests.Measuring;

public sealed class AnswerCheckTests
{
    [Fact]
    public void The_name_of_the_node_and_the_age_of_a_post_are_no_difference() =>
        Assert.Empty(AnswerCheck.Differences([Page("n1", replies: 3, "now"), Page("n2", replies: 3, "1 min")]));

    [Fact]
    public void A_node_with_another_count_is_named_with_its_text() =>
        Assert.Matches(
            "^/: n1 has '3 replies.*n3 has '2 replies",
            Assert.Single(AnswerCheck.Differences([Page("n1", replies: 3), Page("n2", replies: 3), Page("n3", replies: 2)]))
        );

    [Fact]
    public void Equal_errors_do_not_pass() =>
        Assert.Equal(["/: n1 answers 503"], AnswerCheck.Differences([new("n1", "/", 503, ""), new("n2", "/", 503, "")]));

    private static BoardAnswer Page(string node, int replies, string age = "now") =>
        new(node, "/", 200, $"{replies} replies <time datetime=\"2026\">{age}</time><footer id=\"footer\">\n{node}</footer>");
}
