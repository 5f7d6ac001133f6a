using System.Text;
using Connect.LoadTests.Load;
using Connect.LoadTests.Results;
using Connect.LoadTests.ScenarioFiles;
using Connect.LoadTests.ScenarioFiles.Syntax;
using Connect.LoadTests.Scenarios;
using Xunit;

namespace Connect.RingDaemon.Tests.Measuring;

/// <summary>Reading a scenario file. No request is sent.</summary>
public sealed class ScenarioFileTests : IDisposable
{
    private const string OneStep = "steps:\n- get: /\n";

    private readonly ScenarioFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("", 1, "The file is empty")]
    [InlineData("name: a", 1, "'steps' is missing")]
    [InlineData(OneStep + "  wieght: 2", 3, "Unknown key 'wieght'. Did you mean 'weight'?")]
    [InlineData(OneStep + "  extract: {}", 3, "Did you mean 'take'?")]
    [InlineData(OneStep + "target: http://127.0.0.1", 3, "with --target")]
    [InlineData(OneStep + "  get: /a", 3, "Duplicate key 'get'. It is already in line 2")]
    [InlineData(OneStep + "warm-up: 1s\nWarmUp: 2s", 4, "Duplicate key 'WarmUp'")]
    [InlineData(OneStep + "  post: /a", 3, "'get' and 'post' cannot be used together")]
    [InlineData(OneStep + "- pause: 5", 3, "'5' is not a duration")]
    [InlineData(OneStep + "- pause: 1,5s", 3, "'1,5s' is not a duration")]
    [InlineData(OneStep + "- pause: 3s..1s", 3, "the shorter duration")]
    [InlineData(OneStep + "- get: /${persn}", 3, "Unknown variable 'persn'. Did you mean 'person'?")]
    [InlineData(OneStep + "- get: /${person", 3, "its } is missing")]
    [InlineData(OneStep + "- get: /${env.CONNECT_NOT_SET}", 3, "CONNECT_NOT_SET is not set")]
    [InlineData(OneStep + "- get: http://127.0.0.1/", 3, "a path that begins with one /")]
    [InlineData(OneStep + "- get: //127.0.0.1/", 3, "a path that begins with one /")]
    [InlineData(OneStep + "- get: /a\n  weight: 1", 2, "'weight' is missing")]
    [InlineData(OneStep + "  json: {a: 1}", 3, "'json' cannot be used with 'get'")]
    [InlineData(OneStep + "  take: {a: '$..id'}", 3, "not a JSON path")]
    [InlineData(OneStep + "  take: {a: {html: 'a[['}}", 3, "not a CSS selector")]
    [InlineData(OneStep + "  take: {a: {regex: '('}}", 3, "Invalid pattern")]
    [InlineData(OneStep + "- submit: #reply", 3, "# begins a comment")]
    [InlineData(OneStep + "- post: /\n  json:\n    title: Topic #${iteration}", 5, "# begins a comment")]
    [InlineData(OneStep + "- post: /\n  form:\n    Title: Grüße 🌍 #1", 5, "# begins a comment")]
    [InlineData(OneStep + "- get: /t/{{id}}", 3, "Write a variable as ${id}, not as {{id}}.")]
    [InlineData(OneStep + "headers:\n  Authorization: Bearer {{ token }}", 4, "Write a variable as ${token}")]
    [InlineData(OneStep + "  check:\n  status: 200", 4, "Did you mean 'check'?")]
    [InlineData(OneStep + "- post: /\n  json: {a: ${run}}", 4, "in quotes")]
    [InlineData(OneStep + "\t- get: /", 3, "not with tabs")]
    [InlineData(OneStep + "load:\n\t- pause: 1s", 4, "not with tabs")]
    [InlineData(OneStep + "  name: a: b\nwarm-up: 1s", 3, "not valid YAML")]
    [InlineData(OneStep + "  name: \"a\nwarm-up: 1s\n", 3, "not valid YAML")]
    [InlineData(OneStep + "- get: /a\n name: a\nwarm-up: 1s", 4, "not valid YAML")]
    [InlineData("// a comment\n{\n  // another\n  \"step\": []\n}", 4, "Did you mean 'steps'?")]
    [InlineData(OneStep + "load:\n- inject: {rate: many, during: 1s}", 4, "'rate' must be a number")]
    [InlineData(OneStep + "load:\n- inject: {rate: 5}", 4, "'during' is missing")]
    [InlineData(OneStep + "load:\n- pause: 1s", 3, "sends no request")]
    [InlineData(OneStep + "thresholds:\n- p99 < 1s\n- erors < 1%", 5, "Did you mean 'errors'?")]
    [InlineData(OneStep + "thresholds:\n- failed < 0.01", 4, "a share, like 0.5%")]
    [InlineData(OneStep + "data: {users: none.csv}", 3, "does not exist")]
    [InlineData("steps:\n- submit: form", 2, "the page before it")]
    [InlineData("steps:\n- {name: a, get: /}\n- {name: a, get: /b}", 3, "already used in line 2")]
    [InlineData("steps:\n- {weight: 1, get: /, take: {id: $.id}}\n- {weight: 1, get: '/${id}'}", 3, "Unknown variable 'id'")]
    [InlineData("steps: &all\n- steps: *all", 2, "names no anchor")]
    [InlineData("{\n\t\"steps\": [\n\t\t{\"gett\": \"/\"}\n\t]\n}", 3, "Did you mean 'get'?")]
    public void A_mistake_names_its_line_and_its_cause(string text, int line, string cause)
    {
        var message = Assert.Throws<ScenarioFileException>(() => _folder.Read(text)).Message;
        Assert.Contains($"test.yaml, line {line}: ", message, StringComparison.Ordinal);
        Assert.Contains(cause, message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("nmae,password\nann,secret\n", "test.yaml, line 3: ", "no column 'name'. Did you mean 'nmae'?")]
    [InlineData("ann,secret\nbob,secret\n", "test.yaml, line 3: ", "Its first row must name the columns")]
    [InlineData("name,password\n", "users.csv, line 1: ", "no rows")]
    [InlineData("name,name\na,b\n", "users.csv, line 1: ", "twice")]
    [InlineData("name,password\n\"a\nb\",secret\n\nLee, Ann,secret\n", "users.csv, line 5: ", "and this row has 3")]
    [InlineData("name,password\nann,secret\n\"bob,secret\ncy,secret\n", "users.csv, line 3: ", "begins with a quote")]
    public void A_mistake_in_the_data_names_its_line_and_shows_no_value(string csv, string place, string cause)
    {
        _folder.Write("users.csv", csv);
        var message = Assert
            .Throws<ScenarioFileException>(() => _folder.Read("data: {users: users.csv}\nsteps:\n- get: /${users.name}"))
            .Message;
        Assert.Contains(place, message, StringComparison.Ordinal);
        Assert.Contains(cause, message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("iso-8859-1")]
    public void A_file_from_Windows_is_read(string encoding)
    {
        var path = _folder.Write("test.yaml", "name: Café\r\nsteps:\r\n- get: /\r\n", Encoding.GetEncoding(encoding));
        Assert.Equal("Café", ScenarioFile.Read(path).Name);
    }

    [Theory]
    [InlineData("1m30s", 90)]
    [InlineData("00:01:30", 90)]
    [InlineData("1.5 minutes", 90)]
    [InlineData("500ms", 0.5)]
    public void Durations_can_be_written_in_several_ways(string text, double seconds) =>
        Assert.Equal(seconds, _folder.Read($"{OneStep}warm-up: {text}").WarmUp.TotalSeconds);

    [Fact]
    public void Comments_can_follow_values() =>
        Assert.Single(_folder.Read("steps:\n- post: / #first\n  weight: 9 #90%\n  json:\n    a: '{{b}} #1' #2\n    c: d # 3").Requests);

    [Fact]
    public void A_ramp_begins_at_the_level_of_the_part_before_it()
    {
        var file = _folder.Read(
            OneStep
                + """
                load:
                - Inject: {rate: 600, interval: 1m, during: 10s}
                - ramping_inject: {rate: 30, during: 10s}
                - pause: 10s
                - RampingConstant: {copies: 4, during: 10s}
                - ramping-constant: {copies: 2, during: 10s}
                """
        );
        Assert.Equal([100, 200, 0, 0, 0], file.Load.Select(part => part.Arrivals().Count()));
        Assert.Equal([0, 2.5, 5, 7.5], Enumerable.Range(0, 4).Select(copy => file.Load[3].TimeOf(copy).From.TotalSeconds));
        Assert.Equal([10, 10, 10, 5], Enumerable.Range(0, 4).Select(copy => file.Load[4].TimeOf(copy).To.TotalSeconds));
        Assert.Equal([10, 20, 0, 0, 0], file.LoadOf(TimeSpan.FromSeconds(5)).Select(part => part.Arrivals().Count()));
        Assert.Equal(20, ScenarioFile.WithWarmUp(file.Load, TimeSpan.FromSeconds(2))[0].Arrivals().Count());
    }

    [Theory]
    [InlineData("", "", false)]
    [InlineData("", "errors <= 25%", true)]
    [InlineData("", "errors < 25%", false)]
    [InlineData("", "ok >= 75%", true)]
    [InlineData("", "failed <= 1", false)]
    [InlineData("", "rejected < 2", true)]
    [InlineData("", "rejected < 1", false)]
    [InlineData("rejected <= 50%", "", true)]
    [InlineData("rejected <= 49%", "", false)]
    [InlineData("errors <= 1, max <= 0.1s", "p(99) < 1001", true)]
    [InlineData("errors <= 1", "mean < 500ms", false)]
    [InlineData("errors <= 1", "rps >= 2, requests > 3", true)]
    [InlineData("errors <= 1", "rps > 2", false)]
    public void Thresholds_judge_the_whole_run_or_one_step_and_errors_without_one_fail(string ofStep, string ofAll, bool passes)
    {
        var file = _folder.Read(
            $"steps:\n- {{name: slow, get: /}}\n- name: fast\n  get: /\n  thresholds: [requests > 0, {ofStep}]\n"
                + $"thresholds: [requests > 0, {ofAll}]"
        );
        var second = System.Diagnostics.Stopwatch.Frequency;
        var scenario = Scenario.Create("test", _ => Task.FromResult(Response.Ok())).WithStepsAsRequests();
        Sample slow = new("slow", 0, 0, second, Outcome.Ok, ""),
            fast = new("fast", 0, 0, second / 10, Outcome.Ok, "");
        Sample[] samples = [slow, slow, fast, fast with { Outcome = Outcome.Rejected }];
        Assert.Equal(passes, LoadSummary.Of(scenario.WithThresholds([.. file.Thresholds()]), samples, 0, 2 * second, 0).Passed);
    }

    [Fact]
    public void A_result_that_is_not_valid_meets_no_target()
    {
        Assert.Equal(["All targets were met."], new Conclusion([new("p99", 2, 1)], []).Lines);
        Assert.Equal(["The result is not valid: late."], new Conclusion([new("p99", 2, 1)], ["late"]).Lines);
        Assert.Equal(["The result is not valid: late.", "A target was missed."], new Conclusion([new("p99", 2, 3)], ["late"]).Lines);
    }

    [Fact]
    public void The_examples_and_the_manual_have_no_mistakes()
    {
        foreach (var name in (string[])["forms", "api", "day", "day-with-guests", "topics-guests", "topics-members"])
            Assert.NotEmpty(ScenarioFile.Read(Path.Combine(Provenance.Repository, $"loadtests/examples/{name}.yaml")).Requests);
        _folder.Write("posts.csv", "");
        _folder.Write("users.csv", "");
        var manual = File.ReadAllText(Path.Combine(Provenance.Repository, "docs/operate/load-scenarios.md"));
        var examples = manual.Split("```yaml\n")[1..].Select(text => text.Split("```")[0]).ToArray();
        Assert.NotEmpty(examples);
        foreach (var example in examples)
        {
            var whole = example.Split(':')[0] switch
            {
                "headers" => example,
                "check" or "take" => "variables: {text: a}\n" + OneStep + "  " + example.Replace("\n", "\n  ", StringComparison.Ordinal),
                _ => OneStep + example,
            };
            Assert.NotEmpty(_folder.Read(whole).Requests);
        }
    }
}
