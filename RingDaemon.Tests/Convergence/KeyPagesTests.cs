using Connect.RingDaemon.Convergence;
using Xunit;

namespace Connect.RingDaemon.Tests.Convergence;

public sealed class KeyPagesTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    [InlineData(TableRows.KeyPage)]
    [InlineData(2 * TableRows.KeyPage + 5)]
    public async Task All_keys_are_read_and_reading_ends_although_rows_keep_arriving(int rows)
    {
        var (pages, keys) = (0, new List<string>());
        await foreach (var page in KeyPages.AfterAsync(null, ReadAsync))
            keys.AddRange(page!.Select(row => row.Key));
        Assert.Equal(Enumerable.Range(0, rows).Select(number => $"{number}"), keys.Take(rows));

        Task<List<TableRows.KeyDigest>?> ReadAsync(string? after)
        {
            Assert.InRange(++pages, 1, 3);
            var numbers = Enumerable.Range(0, rows + pages - 1).Skip(after is null ? 0 : int.Parse(after) + 1).Take(TableRows.KeyPage);
            return Task.FromResult<List<TableRows.KeyDigest>?>([.. numbers.Select(number => new TableRows.KeyDigest($"{number}", ""))]);
        }
    }

    [Fact]
    public async Task A_missing_answer_is_the_last_item()
    {
        var pages = KeyPages.AfterAsync(null, _ => Task.FromResult<List<TableRows.KeyDigest>?>(null));
        Assert.Null(Assert.Single(await pages.ToListAsync(TestContext.Current.CancellationToken)));
    }
}
