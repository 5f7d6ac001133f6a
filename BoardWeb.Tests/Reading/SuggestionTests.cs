using System.Net;
using System.Net.Http.Json;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Reading;

/// <summary>Topics that are suggested for a search, and for the title of a new topic.</summary>
[Trait("Run", "slow")]
public sealed class SuggestionTests(MariaDbStage stage)
{
    private readonly string _word = $"w{PageTests.Unique()}";

    [Fact]
    public async Task A_begun_word_suggests_the_visible_titles_as_they_are_now()
    {
        using var mona = await TestAccount.NewAsync(stage, stage.A, "moderator");
        var (topic, _) = await mona.TopicAsync("general", $"<i>Tomato</i> {_word}");
        await mona.TopicAsync(await HiddenMatchTests.StaffChannelAsync(stage), $"Tomato {_word} secret");
        var found = Assert.Single(await SuggestAsync("q", $"tomatoes in:general {_word[..^1]}"));
        Assert.Equal(($"&lt;i&gt;<mark>Tomato</mark>&lt;/i&gt; <mark>{_word}</mark>", "General"), (found.Title, found.Channel));
        Assert.StartsWith($"/t/{topic}/", found.Url, StringComparison.Ordinal);
        Assert.Equal([found], await SuggestAsync("q", $"{_word} tomatoes"));
        foreach (var typed in new[] { $"{_word[..^1]} ", $"{_word} sec", $"{_word} -tomato", $"{_word} in:nowhere", "", "-", "\"" })
            Assert.Empty(await SuggestAsync("q", typed));

        await mona.CallAsync($"PATCH topics/{topic}", new { title = $"Potato {_word}" });
        Assert.Empty(await SuggestAsync("q", $"{_word} toma"));
        Assert.Single(await SuggestAsync("q", $"{_word} pota"));
        await mona.CallAsync($"PATCH topics/{topic}", new { hidden = true });
        Assert.Empty(await SuggestAsync("q", _word));
    }

    [Fact]
    public async Task Similar_titles_share_enough_meaningful_words_and_hidden_ones_do_not_change_their_order()
    {
        using var mona = await TestAccount.NewAsync(stage, stage.A, "moderator");
        var (rare, usual) = ($"{_word}a", $"{_word}b");
        string[] titles = [$"{rare} {usual} both", $"{rare} and more", usual, $"{usual} again", $"{usual} once more"];
        foreach (var title in titles.Append("How is it with the others?"))
            await stage.TopicAsync(title);
        var staff = await HiddenMatchTests.StaffChannelAsync(stage);
        await Task.WhenAll(Enumerable.Range(0, 6).Select(_ => mona.TopicAsync(staff, rare)));
        var found = await SuggestAsync("title", $"How is the {usual} with {rare} and {_word}c?");
        Assert.Equal(titles[..2], found.Select(topic => topic.Title.Replace("<mark>", "").Replace("</mark>", "")));
        Assert.Empty(await SuggestAsync("title", "How is it with the"));

        await stage.TopicAsync($"鎌倉の紫陽花 {_word}");
        Assert.Contains(await SuggestAsync("title", "紫陽花を見たい"), topic => topic.Title.EndsWith(_word, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Similar_titles_match_forms_in_the_language_of_the_title_and_suggestions_mark_what_matched()
    {
        foreach (var title in new[] { "Two plans", "A plant", "A plane", "Losing against the wind with dignity, again" })
            await stage.TopicAsync($"{title} {_word}");
        var found = await SuggestAsync("title", $"{_word} plan again");
        Assert.Equal($"Two <mark>plans</mark> <mark>{_word}</mark>", found[0].Title);
        Assert.DoesNotContain(found, topic => Regex.IsMatch(topic.Title, "<mark>(plant|plane|again)"));
        Assert.Contains("<mark>against</mark>", Assert.Single(await SuggestAsync("q", $"again {_word}")).Title);
    }

    [Fact]
    public async Task Suggestions_have_limits_for_their_length_and_their_number()
    {
        using var guest = stage.A.Client(retries: false);
        using var tooLong = await guest.GetAsync($"/search/suggestions?title={new string('x', SearchQuery.MaxLength + 1)}");
        Assert.Equal(HttpStatusCode.UnprocessableEntity, tooLong.StatusCode);
        var answers = await Task.WhenAll(
            Enumerable.Range(0, 2 * RateLimits.WritingBurst).Select(_ => guest.GetAsync("/search/suggestions?q="))
        );
        Assert.Contains(answers, answer => answer.StatusCode == HttpStatusCode.TooManyRequests);
    }

    private async Task<SuggestedTopic[]> SuggestAsync(string parameter, string typed)
    {
        if (parameter == "title")
            await stage.A.IndexAsync();
        using var guest = stage.A.Client();
        return (await guest.GetFromJsonAsync<SuggestedTopic[]>($"/search/suggestions?{parameter}={Uri.EscapeDataString(typed)}"))!;
    }
}
