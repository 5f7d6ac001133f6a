using Connect.BoardWeb.Forum.Posts;
using DiffPlex;
using DiffPlex.Chunkers;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

/// <summary>In the tables, a slash ends a line.</summary>
public sealed class TextMergeTests
{
    [Theory]
    [InlineData("a/b/c", "A/b/c", "a/b/C", "A/b/C")]
    [InlineData("a/b", "A/b", "a/B", "A/B")]
    [InlineData("a/b/c", "A/B/c", "a/b/C", "A/B/C")]
    [InlineData("a/b/c", "a/c", "a/b/C", "a/C")]
    [InlineData("a/b/c", "a/c", "a/c/d", "a/c/d")]
    [InlineData("a/b", "a/B", "A/B", "A/B")]
    [InlineData("a", "a/x", "a/y", "a/x/y")]
    [InlineData("a/", "a/x", "a/y", "a/x/y")]
    [InlineData("a", "x/a", "y/a", "x/y/a")]
    [InlineData("a", "a//x", "a//y", "a//x//y")]
    [InlineData("a//b", "a//x//b", "a//y//b", "a//x//y//b")]
    [InlineData("|a|", "|a|//Thanks", "|a|/|b|", "|a|/|b|//Thanks")]
    [InlineData("- soup:", "- soup: Ann", "- soup:/- cake:", "- soup: Ann/- cake:")]
    [InlineData("- soup:/- tea:", "- cake:/- soup: Ann/- tea:", "- soup:/- tea: Ben", "- cake:/- soup: Ann/- tea: Ben")]
    [InlineData("| |/| |/| |/| |", "|A|/| |/|C|/| |", "| |/|B|/| |/| |", "|A|/|B|/|C|/| |")]
    [InlineData("- [ ] a/- [ ] b", "- [x] a/- [ ] b", "- [ ] a/- [ ] b, c", "- [x] a/- [ ] b, c")]
    [InlineData("a", "a/x/y", "a/y", "a/x/y")]
    public void Edits_of_different_lines_both_stay(string original, string saved, string own, string merged)
    {
        foreach (var end in (string[])["\n", "\r\n"])
        {
            var result = TextMerge.Of(original.Replace("/", end), saved.Replace("/", end), own.Replace("/", "\r\n"));
            Assert.True(result.IsClean);
            Assert.Equal(merged, result.Text.ReplaceLineEndings("/"));
        }
    }

    [Theory]
    [InlineData("- [x] blanket/- [ ] tea", "- [ ] a big warm blanket/- [ ] tea", "- [x] a big warm blanket/- [ ] tea")]
    [InlineData("- [ ] Blankets/- [ ] tea", "- [x] blanket/- [x] tea", "- [x] Blankets/- [x] tea")]
    [InlineData("- [x] blanket/- [ ] tea", "- [ ] tea/- [ ] cups/- [ ] blanket", "- [ ] tea/- [ ] cups/- [x] blanket")]
    [InlineData("- [x] red blanket/- [ ] tea", "- [ ] red blanket/- [ ] tea", "- [x] red blanket/- [ ] tea")]
    public void A_tick_stays_on_a_task_that_the_other_edit_rewords_or_moves(string saved, string own, string merged)
    {
        var result = Merge("- [ ] blanket/- [ ] tea", saved, own);
        Assert.Equal((true, merged), (result.IsClean, result.Text.ReplaceLineEndings("/")));
    }

    [Theory]
    [InlineData("- [ ] blanket", "- [x] blanket", "- [ ] rug", "- [x] rug")]
    [InlineData("- [x] blanket", "- [ ] blanket", "- [x] rug", "- [ ] rug")]
    [InlineData("- [ ] blanket", "- [x] blanket: Ann", "- [ ] red blanket", "- [x] red blanket")]
    public void In_a_conflict_about_its_words_a_task_has_the_changed_box(string original, string saved, string own, string text)
    {
        var result = Merge(original, saved, own);
        Assert.Equal((false, text), (result.IsClean, result.Text));
    }

    [Theory]
    [InlineData("a/b/c", "A/x/c", "a/y/C", "A/y/C", "x", "y")]
    [InlineData("a/b/c", "a/c", "a/b!/c/d", "a/b!/c/d", null, "b!")]
    [InlineData("a/b/c", "a/b!/c/d", "a/c", "a/c/d", "b!", null)]
    [InlineData("a/b/c/d", "a/c/d", "a/c/d/b", "a/c/d/b", null, "b")]
    [InlineData("a/b/c/d", "A/B/C/d", "a/x/c/d", "A/x/C/d", "B", "x")]
    public void Edits_of_one_line_ask_and_keep_the_others(
        string original,
        string saved,
        string own,
        string text,
        string? theirs,
        string? ours
    )
    {
        var result = Merge(original, saved, own);
        Assert.Equal(text, result.Text.ReplaceLineEndings("/"));
        Assert.Equal(new(theirs, ours), Assert.Single(result.Conflicts));
    }

    [Theory]
    [InlineData("a!/call Lee/b/c", true)]
    [InlineData("a/call Lee now/b/c", false)]
    [InlineData("a/b/c/call Lee", false)]
    [InlineData("a/call Lee/b/c/call Lee", false)]
    [InlineData("a/call/Lee/b/c", false)]
    [InlineData("a. call Lee/b/c", false)]
    [InlineData("a/c/b/call Lee", false)]
    public void Hidden_words_are_not_in_the_result(string own, bool isClean) => Assert.All(["a/b/c", "a/call me/b/c"], saved =>
        {
            var result = Merge("a/call Lee/b/c", saved, own, isHidden: true);
            Assert.DoesNotContain("Lee", result.Text, StringComparison.Ordinal);
            Assert.Equal(isClean, result.IsClean);
        });

    [Fact]
    public void Very_long_texts_keep_the_saved_text_and_ask()
    {
        var lines = string.Concat(Enumerable.Repeat("a\n", TextMerge.MaxLines));
        var result = TextMerge.Of(lines, lines + "x", "y\n" + lines);
        Assert.Equal((lines + "x", "y\n" + lines), (result.Text, result.Unmerged));
    }

    /// <summary>Lists with equal lines, empty lines, moves and whole rewrites.</summary>
    [Fact, Trait("Run", "slow")]
    public void Generated_pairs_of_edits_lose_no_line_without_asking() => Assert.All(Enumerable.Range(0, 5000), seed =>
        {
            var random = new Random(seed);
            string[] repeated = ["", "- free", "| | |"];
            List<string> original =
            [
                .. Enumerable.Range(0, random.Next(1, 12)).Select(i => random.Next(3) == 0 ? repeated[i % 3] : $"o{i}"),
            ];
            var (saved, own) = (Edited(original, 's', random), Edited(original, 'w', random));
            var result = TextMerge.Of(string.Join('\n', original), string.Join("\r\n", saved), string.Join('\n', own));
            var lines = result.Text.ReplaceLineEndings("\n").Split('\n');
            var asked = result.Conflicts.SelectMany(conflict => new[] { conflict.Saved, conflict.Own }).ToList();

            var (added, kept) = (saved.Concat(own).Except(original), original.Intersect(saved).Intersect(own));
            Assert.Empty(added.Concat(kept).Except(repeated).Except(lines).Except(asked));
            // What one of them has taken out does not return either.
            Assert.False(result.IsClean && lines.Intersect(original.Except(saved)).Except(repeated).Any());
            Assert.Empty(lines.Except(saved).Except(own).Except([""]));
        });

    [Fact, Trait("Run", "slow")]
    public void Generated_edits_of_different_lines_never_ask() => Assert.All(Enumerable.Range(0, 5000), seed =>
        {
            var random = new Random(seed);
            var (original, saved, own, both) = (new List<string>(), new List<string>(), new List<string>(), new List<string>());
            for (var i = random.Next(1, 12); i > 0; i--)
            {
                var line = $"{(char)('a' + i)} job {i}";
                string[][] changes =
                [
                    [line],
                    [],
                    [$"{line}: done"],
                    [line, $"New {i}."],
                    [$"{line}: done", $"New {i}."],
                ];
                var (changed, isOwn) = (changes[random.Next(changes.Length)], random.Next(2) == 0);
                original.Add(line);
                saved.AddRange(isOwn ? [line] : changed);
                own.AddRange(isOwn ? changed : [line]);
                both.AddRange(changed);
            }
            var (first, theirs, ours) = (TextOf(original), TextOf(saved), TextOf(own));
            var result = TextMerge.Of(first, theirs, ours);

            Assert.True(result.IsClean, $"{theirs}\n\n{ours}");
            Assert.Equal(both.Append("List").Order(), result.Text.Split('\n').Order());

            static string TextOf(List<string> lines) => string.Join('\n', lines.Prepend("List"));
        });

    /// <summary>If this fails after an update of the library, its merge may replace a part of ours.</summary>
    [Theory]
    [InlineData("a\nb", "a\nB", "a\nb\ny", "y")]
    [InlineData("a\nb\nc\nd", "A\nB\nC\nd", "a\nx\nc\nd", "x")]
    public void The_three_way_merge_of_the_library_loses_lines(string original, string saved, string own, string lost)
    {
        var result = ThreeWayDiffer.Instance.CreateMerge(original, saved, own, false, false, new LineChunker());
        Assert.True(result.IsSuccessful);
        Assert.DoesNotContain(lost, result.MergedPieces);
    }

    private static MergedText Merge(string original, string saved, string own, bool isHidden = false) =>
        TextMerge.Of(original.Replace('/', '\n'), saved.Replace('/', '\n'), own.Replace('/', '\n'), isHidden);

    private static List<string> Edited(List<string> original, char editor, Random random)
    {
        var lines = original.ToList();
        for (var step = random.Next(1, 6); step > 0; step--)
        {
            var (at, kind) = (random.Next(lines.Count), lines.Count == 0 ? 0 : random.Next(5));
            if (kind == 0)
                lines.Insert(random.Next(lines.Count + 1), $"{editor}{step}");
            else if (kind == 1)
                lines[at] += $" {editor}{step}";
            else if (kind == 2)
                lines[at] = $"{editor}{step}";
            else
            {
                var line = lines[at];
                lines.RemoveAt(at);
                if (kind == 3)
                    lines.Insert(random.Next(lines.Count + 1), line);
            }
        }
        return lines;
    }
}
