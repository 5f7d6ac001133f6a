using Connect.RingDaemon.Daemon;

namespace Connect.RingDaemon.Tests.Daemon;

public sealed class RowSamplesTests
{
    [Fact]
    public void The_newest_row_of_the_expired_logs_stays_a_sample_also_after_an_old_dump_was_loaded()
    {
        RowSample[] known = [new("post", "01", ""), new("post", "03", "a"), new("post", "05", "b"), new("post", "07", "c")];
        RowSample[] ofDump = [new("post", "02", ""), new("post", "04", "c")];
        Assert.Equal(["01", "05", "07"], RowSamples.Merge(known, ofDump, new HashSet<string> { "c" }).Select(sample => sample.Id).Order());
    }
}
