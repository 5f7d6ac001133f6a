using Connect.Backup.Restoring;

namespace Connect.RingDaemon.Tests.Backup;

public sealed class WordRemovalTests
{
    private const string Text = "call Bob at 0171";

    /// <param name="later">Each begins with its editor: m for a moderator, o for the owner, and c for a coauthor.</param>
    [Theory]
    [InlineData("call Bob at [removed]", "m call Bob at [removed]")]
    [InlineData("call Bob", "m call Bob", "o call Bob and buy pills")]
    [InlineData("call Bob", "m call Bob", "o " + Text)]
    [InlineData("call Bob, please", "m call Bob", "m call Bob, please")]
    [InlineData("call", "m call Bob", "o call")]
    [InlineData("call Bob", "o call Bob")]
    [InlineData("call Bob", "o call Bob", "o call Bob today")]
    [InlineData(Text, "m " + Text + " (checked)")]
    [InlineData(Text, "m buy pills", "m " + Text)]
    [InlineData(Text, "o buy pills")]
    [InlineData(Text, "o buy pills", "m [spam]")]
    [InlineData(Text, "o " + Text + " and buy pills", "m " + Text + "!")]
    [InlineData(Text, "o call", "o " + Text)]
    [InlineData(Text, "c call")]
    public void Words_that_were_taken_out_stay_out_and_other_changes_are_undone(string restored, params string[] later) =>
        Assert.Equal(restored, Restored(Text, later));

    [Theory]
    [InlineData("我的电话是一二三", "我的电话", true)]
    [InlineData("hello 🍆", "hello", true)]
    [InlineData("- [x] tent", "- [ ] tent", false)]
    public void Letters_without_spaces_and_emoji_are_words_and_ticks_are_not(string text, string edited, bool isKept) =>
        Assert.Equal(isKept ? edited : text, Restored(text, [$"o {edited}"]));

    private static string Restored(string text, string[] later)
    {
        var versions = Array.ConvertAll(later, one => ((Editor)"omc".IndexOf(one[0], StringComparison.Ordinal), one[2..]));
        return WordRemoval.Kept(text, versions) is [.., var last] ? later[last][2..] : text;
    }
}
