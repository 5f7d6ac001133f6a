using Connect.Node.Security;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Tests.Cli;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.RingDaemon.Tests.Checks;

public sealed class CertificateCheckTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("connect-certificates-").FullName;
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UtcNow);

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_certificate_that_expires_is_first_a_warning_and_then_a_problem()
    {
        var authority = new CertificateAuthority(_folder, _time);
        authority.Create("connect");
        var (certificate, key) = authority.Issue("n1", ["127.0.0.1"], TimeSpan.FromDays(100));
        var check = new CertificateCheck(
            new()
            {
                Name = "n1",
                Tls = new()
                {
                    Ca = authority.CertificateFile,
                    Certificate = certificate,
                    Key = key,
                },
                Database = new() { Tls = true },
            },
            _ => Task.FromResult<string?>(_time.Start.AddDays(99).ToString("MMM d HH:mm:ss yyyy 'GMT'")),
            _time
        );
        Assert.Equal((0, 0), await FoundAsync());
        _time.Advance(TimeSpan.FromDays(80)); // both the daemon's and the database server's
        Assert.Equal((0, 2), await FoundAsync());
        _time.Advance(TimeSpan.FromDays(18));
        Assert.Equal((2, 0), await FoundAsync());
        _time.Advance(TimeSpan.FromDays(10));
        var expired = (await check.RunAsync(TestContext.Current.CancellationToken)).Problems;
        Assert.All(expired, p => Assert.EndsWith("has expired", p.Problem, StringComparison.Ordinal));
        Assert.All(expired, p => SuggestedCommand.AssertWorks(p.Fix.Split('\'')[1]));

        async Task<(int, int)> FoundAsync()
        {
            var result = await check.RunAsync(TestContext.Current.CancellationToken);
            return (result.Problems.Count, result.Warnings.Count);
        }
    }

    [Theory]
    [InlineData("Feb 22 14:18:46 2029 GMT", "2029-02-22T14:18:46Z")]
    [InlineData("Feb  2 04:18:46 2029 GMT", "2029-02-02T04:18:46Z")]
    public void The_date_of_a_database_server_is_read(string text, string expected) =>
        Assert.Equal(DateTimeOffset.Parse(expected), CertificateCheck.ParseServerDate(text));

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    public void A_database_server_without_a_certificate_has_no_date(string? text) => Assert.Null(CertificateCheck.ParseServerDate(text));
}
