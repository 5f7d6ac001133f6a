using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Stage;
using Xunit;
using static Connect.BoardWeb.Tests.Publishing.SimultaneousEditTests;

namespace Connect.BoardWeb.Tests.Features;

/// <summary>Ben adds a line to Ann's shared list, and then Cem and Ann tick a job each. <c>TickSidesTests</c> has the partitions.</summary>
[Trait("Run", "slow")]
public sealed class TickedWordsTests(MariaDbStage ring) : IAsyncLifetime
{
    private const string Jobs = "- [ ] soup\n- [ ] tea",
        Ticked = "- [x] soup\n- [x] tea";

    private readonly string _word = $"number{Guid.NewGuid():N}";

    private TestAccount _ada = null!,
        _ann = null!,
        _ben = null!,
        _cem = null!;
    private Guid _post,
        _ofBen,
        _ofCem;

    public async ValueTask InitializeAsync()
    {
        _ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        _ann = await TestAccount.NewAsync(ring, ring.A);
        _ben = await TestAccount.NewAsync(ring, ring.A);
        _cem = await TestAccount.NewAsync(ring, ring.A);
        _post = await SharedAsync(_ann, "- [ ] soup");
        await EditAsync(_ann, Jobs);
        _ofBen = await EditAsync(_ben, $"{Jobs}\n\n{_word}");
        _ofCem = await EditAsync(_cem, $"- [x] soup\n- [ ] tea\n\n{_word}");
        await EditAsync(_ann, $"{Ticked}\n\n{_word}");
    }

    public ValueTask DisposeAsync()
    {
        Array.ForEach([_ada, _ann, _ben, _cem], person => person.Dispose());
        return default;
    }

    [Theory, InlineData("removed"), InlineData("erased"), InlineData("rewound"), InlineData("corrected"), InlineData("moderated")]
    public async Task The_line_goes_and_the_ticks_stay(string how)
    {
        await (
            how switch
            {
                "removed" => _ada.CallAsync($"PUT accounts/{_ben.Id}/removal", new { reason = "spam" }),
                "erased" => _ada.CallAsync($"POST accounts/{_ben.Id}/close", new { name = _ben.Name, posts = "erased" }),
                "rewound" => IdeaTests.RewindAsync(_ada, _ben),
                _ => (Task)EditAsync(how == "corrected" ? _ben : _ada, Ticked),
            }
        );
        await SettleAsync();

        Assert.Equal(Ticked, await TextAsync(_ann, _post));
        await AssertGoneAsync();
        var page = await _ada.Browser.GoAsync($"/p/{_post}");
        // The names of erased versions go when the daemon has done its work.
        if (how != "erased")
            Assert.Equal([_cem.Name, _ann.Name], page.QuerySelectorAll(".ticker").Select(name => name.TextContent));
        Assert.Null((string?)(await _ann.CallAsync($"GET posts/{_post}"))["editedBy"]);
        await ring.A.IndexAsync();
        Assert.Empty(await _cem.ListAsync($"search?q={_word}", "id"));
        var exported = (await _ada.Api.GetStringAsync("/api/v1/export")).Split('\n').Where(line => line.Contains($"{_post}"));
        Assert.Equal(how != "erased", exported.Any(line => line.Contains(_word)));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Hiding_a_version_hides_all_with_its_words_until_one_is_shown_again(bool hidesTick)
    {
        var (one, other) = hidesTick ? (_ofCem, _ofBen) : (_ofBen, _ofCem);
        await EditAsync(_ann, Ticked);
        await _ann.CallAsync($"PUT posts/{_post}/versions/{one}", new { hidden = true });
        await AssertGoneAsync();

        await _ann.CallAsync($"PUT posts/{_post}/versions/{other}", new { hidden = false });
        Assert.Equal(3, (await _cem.ListAsync($"posts/{_post}/revisions", "body")).Count(text => text.Contains(_word)));
    }

    [Fact]
    public async Task Taking_back_the_work_of_somebody_who_has_only_ticked_leaves_the_words_and_their_history()
    {
        await IdeaTests.RewindAsync(_ada, _cem);
        Assert.Equal($"- [ ] soup\n- [x] tea\n\n{_word}", await TextAsync(_ann, _post));

        await EditAsync(_ben, "- [ ] jam");
        await EditAsync(_cem, "- [x] jam");
        await _ada.CallAsync($"PUT accounts/{_cem.Id}/removal", new { reason = "spam" });
        await SettleAsync();
        Assert.Equal("- [ ] jam", await TextAsync(_ann, _post));
        List<string> versions = [.. (await _ann.ListAsync($"posts/{_post}/revisions", "body")).Where(text => text.Contains("jam"))];
        // Both nodes may take the tick back at the same time, and then save the same text.
        Assert.Equal(["- [ ] jam", "- [x] jam", "- [ ] jam"], versions.Where((text, at) => at == 0 || text != versions[at - 1]));
        Assert.InRange(versions.Count, 3, 4);
    }

    [Fact]
    public async Task A_rewind_passes_over_an_erased_tick()
    {
        using var vandal = await TestAccount.NewAsync(ring, ring.A);
        var text = $"- [ ] soup\n- [x] tea\n\n{_word}";
        await ring.A.Service<WriteBatcher>().WriteAsync(new(next => [TickOf(next(), ""), TickOf(next(), text)]));
        await ring.A.StepAsync();
        await EditAsync(vandal, "Cheap pills");

        await IdeaTests.RewindAsync(_ada, vandal);
        Assert.Equal(text, await TextAsync(_ann, _post));

        NewPostRevision TickOf(Guid id, string body) =>
            new(IdMarks.With(id, CoauthorMark.Contributes), _post, _cem.Id, RevisionKind.Edit, "", body);
    }

    private async Task<Guid> EditAsync(TestAccount by, string body)
    {
        await by.CallAsync($"PUT posts/{_post}", new { body });
        return (Guid)(await by.CallAsync($"GET posts/{_post}"))["version"]!;
    }

    /// <summary>The second run must leave the work of the first as it is.</summary>
    private async Task SettleAsync()
    {
        for (var run = 0; run < 2; run++)
        {
            await ring.A.StepAsync();
            await ring.A.RunJobAsync("shared posts");
        }
        await ring.A.StepAsync();
    }

    private async Task AssertGoneAsync()
    {
        using var guest = ring.A.Client();
        Assert.DoesNotContain(_word, await guest.GetStringAsync($"/p/{_post}?old=1&change={_ofCem}"));
        foreach (var person in new[] { _ann, _cem })
        foreach (var path in new[] { $"posts/{_post}/revisions", "account/export" })
            Assert.DoesNotContain(_word, await person.Api.GetStringAsync($"/api/v1/{path}"));
    }
}
