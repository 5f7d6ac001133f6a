using System.Text.RegularExpressions;
using Connect.Cli.Local;
using Connect.LoadTests.Benchmarks;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;

namespace Connect.RingDaemon.Tests.Measuring;

public sealed partial class BenchmarkPageTests : IDisposable
{
    private const string Before = """
        <!-- part source -->
        <!-- end -->
        A method.
        <!-- part pages -->
        old pages
        <!-- end -->
        <!-- part posts -->
        old posts
        <!-- end -->
        """;

    private static readonly StoredResult Valid = new(
        "example",
        "An example",
        new("a command", "0123", DateTimeOffset.UnixEpoch, new("Z80", 2, 24_000, "6.1", "Debian", ".NET 10", "version 2.6.12"), 0),
        [
            new("share", 0.25, 0.2499) { AtLeast = true },
            new("wait, s", 2, 1.5),
            new("lost", 0, 0),
            new("doubled", 0, 0),
            new("wrong", 0, 3),
        ],
        [],
        new { Rate = double.NaN }
    );

    private readonly string _docs = Directory.CreateTempSubdirectory("connect-benchmarks-").FullName;

    public BenchmarkPageTests()
    {
        Directory.CreateDirectory($"{_docs}/images");
        File.WriteAllText($"{_docs}/benchmarks.md", Before);
    }

    private string Page => File.ReadAllText($"{_docs}/benchmarks.md");

    public void Dispose() => Directory.Delete(_docs, recursive: true);

    [Fact]
    public void A_part_gets_its_command_its_targets_and_its_summary_with_pictures_but_no_details()
    {
        Publish("pages", "aaa", Valid);
        Assert.EndsWith(
            """
            `scripts/measure 0`

            | target | limit | measured | |
            | --- | ---: | ---: | --- |
            | share | at least 0.25 | 0.2499 | **missed** |
            | wait, s | at most 2 | 1.5 | met |
            | wrong | at most 0 | 3 | **missed** |
            | lost; doubled | at most 0 | 0 | met |

            It costs $1. ![A chart](images/chart.svg)

            <!-- end -->
            <!-- part posts -->
            old posts
            <!-- end -->
            """,
            Page
        );
        Assert.Contains("A method.", Page);
        Assert.Equal("<svg/>", File.ReadAllText($"{_docs}/images/chart.svg"));
    }

    [Fact]
    public void The_page_names_one_commit_for_all_parts_only_if_all_have_it()
    {
        Publish("pages", "aaa", Valid);
        Assert.Contains(
            "- `pages`: measured at commit aaa, on Z80 with 2 cores and 23 GiB; Debian, .NET 10, HAProxy 2.6.\n- The other",
            Page
        );
        Publish("posts", "bbb", Valid);
        Assert.Matches("- `pages`: measured at commit aaa.*\n- `posts`: measured at commit bbb.*\n\n", Page);
        Publish("pages", "bbb", Valid);
        Assert.Contains("All parts were measured at commit bbb, on Z80", Page);
        Assert.DoesNotContain("aaa", Page);
    }

    [Theory]
    [InlineData("0123", new[] { "the machine\nwas busy" }, "the machine was busy.")]
    [InlineData("0123+changes", new string[0], "the code had changes")]
    public void A_result_that_is_not_valid_says_why_and_meets_no_target(string commit, string[] reasons, string shown)
    {
        Publish("pages", "aaa", Valid with { Void = reasons, Provenance = Valid.Provenance with { Commit = commit } });
        Assert.Contains($"**Not valid:** {shown}", Page);
        Assert.Contains("| wait, s | at most 2 | 1.5 | not valid |", Page);
        Assert.DoesNotContain("| met |", Page);
    }

    [Fact]
    public void A_command_without_a_result_is_named_beside_the_others()
    {
        Publish("pages", "aaa", Valid, null);
        Assert.Contains("`scripts/measure 1`\n\n**Not valid:** this command ended without a result.", Page);
    }

    [Fact]
    public void The_page_stays_as_it_is_without_a_result_or_a_region()
    {
        Assert.Throws<MeasurementException>(() => Publish("pages", "aaa", [null]));
        Assert.Throws<MeasurementException>(() => Publish("pictures", "aaa", Valid));
        Assert.Equal(Before, Page);
    }

    [Fact]
    public void The_script_and_the_page_have_the_same_parts() =>
        Assert.Equal(
            NamesIn("scripts/benchmarks", ScriptPart()).Append("source").Distinct().Order(),
            NamesIn("docs/benchmarks.md", PagePart()).Order()
        );

    private static IEnumerable<string> NamesIn(string file, Regex name) =>
        name.Matches(File.ReadAllText(Path.Combine(Programs.Repository, file))).Select(match => match.Groups[1].Value);

    [GeneratedRegex(@"([a-z0-9-]+) +\d+  (?:scripts|\.)/")]
    private static partial Regex ScriptPart();

    [GeneratedRegex("<!-- part ([a-z0-9-]+)")]
    private static partial Regex PagePart();

    /// <param name="results">One for each command; null if it has failed.</param>
    private void Publish(string part, string commit, params StoredResult?[] results)
    {
        var folder = $"{_docs}/{commit}/{part}";
        foreach (var (index, result) in results.Index())
        {
            var own = Directory.CreateDirectory($"{folder}/{index}/run").FullName;
            File.WriteAllText($"{folder}/{index}/command", $"scripts/measure {index}\n");
            File.WriteAllText($"{own}/chart.svg", "<svg/>");
            result?.Save(own, "It costs $1. ![A chart](chart.svg)\n\n## Details\n\nMany rows.");
        }
        BenchmarkPage.Publish(_docs, part, commit, folder);
    }
}
