using Connect.LoadTests.Harness;

namespace Connect.RingDaemon.Tests.Measuring;

public sealed class CollectedReportsTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("connect-benchmarks-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void The_page_has_the_latest_report_of_each_part_with_its_own_picture()
    {
        Add("posts", "old");
        Add("pages", "It costs $1.");
        Add("posts", "new");
        Assert.Equal(
            ["It costs $1. ![A chart](images/pages/chart.svg)", "new ![A chart](images/posts/chart.svg)"],
            File.ReadAllLines($"{_folder}/README.md").Where(line => line.Length > 0)
        );
        Assert.Equal("new", File.ReadAllText($"{_folder}/images/posts/chart.svg"));
    }

    [Fact]
    public void A_part_without_a_report_is_an_error() =>
        Assert.Throws<FileNotFoundException>(() => CollectedReports.Add(_folder, "pages", $"{_folder}/pages"));

    private void Add(string part, string text)
    {
        var results = Directory.CreateDirectory($"{_folder}/{part}/1").FullName;
        File.WriteAllText($"{results}/report.md", $"{text} ![A chart](chart.svg)");
        File.WriteAllText($"{results}/report.json", "{}");
        File.WriteAllText($"{results}/notes.md", "no report");
        File.WriteAllText($"{results}/chart.svg", text);
        CollectedReports.Add(_folder, part, $"{_folder}/{part}");
    }
}
