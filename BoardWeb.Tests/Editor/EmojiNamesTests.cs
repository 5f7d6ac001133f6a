using Connect.Cli.Local;
using Markdig.Extensions.Emoji;
using Xunit;

namespace Connect.BoardWeb.Tests.Editor;

public sealed class EmojiNamesTests
{
    [Fact]
    public void The_editor_knows_the_same_names_of_emoji_as_the_server()
    {
        var path = Path.Combine(Programs.Repository, "BoardWeb/Editor/markdown/emoji.json");
        var lines = EmojiMapping.GetDefaultEmojiShortcodeToUnicode().Select(emoji => $"  \"{emoji.Key.Trim(':')}\": \"{emoji.Value}\"");
        var json = $"{{\n{string.Join(",\n", lines)}\n}}\n";
        if (Environment.GetEnvironmentVariable("CONNECT_WRITE_REFERENCE") == "1")
            File.WriteAllText(path, json);
        Assert.True(json == File.ReadAllText(path), "Run CONNECT_WRITE_REFERENCE=1 scripts/test EmojiNamesTests, and scripts/make-editor.");
    }
}
