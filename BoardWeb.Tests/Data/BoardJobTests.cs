using System.Data.Common;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Tests.Stage;
using Connect.Cli.Local;
using Dapper;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.BoardWeb.Tests.Data;

/// <summary>The periodic work of a real board.</summary>
public sealed class BoardJobTests(MariaDbStage stage)
{
    /// <summary>The services that run by themselves, and why they are no jobs.</summary>
    private static readonly (string Reason, string[] Types)[] OwnLoops =
    [
        ("It runs the jobs.", ["JobRunner"]),
        ("Readiness depends on its timing.", ["DaemonProbe", "DatabaseProbe", "FeedPace", "Heartbeats", "LiveStreamCloser", "PauseWatch"]),
        ("The board needs it before its first answer.", ["KeyRingReader", "RightsKeeper", "RingSettingsWatch", "WarmUp"]),
        (
            "It takes work from a queue.",
            ["ArrivalWatch", "CallbackScheduler", "DisplacedPictures", "LastVisits", "Outbox", "PreviewWork", "ReadMarks", "WriteBatcher"]
        ),
        ("It must follow a change of rows at once.", ["CredentialMails", "PostsWithParts", "RowDating", "TopicRenewal"]),
        ("It keeps a file or a connection open, and reports its own faults.", ["DocumentIndexer", "InboxReader", "SearchIndexer"]),
        ("It paces live drawings, several times a second.", ["CursorWatch", "OpenDrawings"]),
        ("It writes its counts when the board stops.", ["MailLog", "ViewWriter"]),
        ("It runs at the same time of day on all nodes.", ["TrafficReporter"]),
    ];

    [Fact]
    public void Only_the_listed_services_have_a_loop_of_their_own()
    {
        var found = typeof(Board).Assembly.GetTypes().Where(t => t.IsAssignableTo(typeof(IHostedService))).Select(t => t.Name).ToList();
        var listed = OwnLoops.SelectMany(entry => entry.Types).ToList();
        List<string> faults =
        [
            .. found.Except(listed).Select(type => $"{type}: Make it an IJobSource, or list it with a reason."),
            .. listed.Except(found).Select(type => $"{type} needs no exception. Remove it from the list."),
        ];
        Assert.True(faults.Count == 0, string.Join('\n', faults));
    }

    [Fact]
    public void Each_job_is_registered_and_named_in_the_runbook()
    {
        var sources = typeof(Board).Assembly.GetTypes().Where(t => !t.IsAbstract && t.IsAssignableTo(typeof(IJobSource)));
        Assert.Empty(sources.Except(stage.A.App.Services.GetServices<IJobSource>().Select(source => source.GetType())));
        var page = File.ReadAllText(Path.Combine(Programs.Repository, "docs", "runbook", "jobs.md"));
        Assert.All(stage.A.Service<JobRunner>().Names, name => Assert.Contains($"`{name}`", page, StringComparison.Ordinal));
    }

    [Fact, Trait("Run", "slow")]
    public async Task The_daemon_hears_of_a_job_that_keeps_failing_but_not_what_the_server_has_quoted()
    {
        var time = new FakeTimeProvider { AutoAdvanceAmount = TimeSpan.FromMinutes(1) };
        await using var node = await BoardNode.StartAsync(stage.Server, "n3", services: services =>
            services.AddSingleton(new JobFailures(time, NullLogger<JobFailures>.Instance)).AddSingleton<IJobSource>(new Refused(stage))
        );
        await Wait.UntilAsync(() => Task.FromResult(Cause() is not null), "the daemon has the job");
        Assert.Equal("error 1054 of the database server", Cause());

        string? Cause() => node.Daemon.Heartbeats?.FailingJobs?.FirstOrDefault(job => job.Name == "refused")?.Cause;
    }

    private sealed class Refused(StageOn stage) : IJobSource
    {
        public IEnumerable<Job> Jobs => [Job.Every("refused", TimeSpan.FromMilliseconds(50), _ => stage.SqlAsync(Query))];

        private static int Query(DbConnection connection) => connection.Execute("SELECT a_private_text");
    }
}
