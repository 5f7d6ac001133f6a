using Connect.BoardWeb.Tests.Reading;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

public sealed partial class BrowserTests
{
    [Theory, Trait("Run", "all")]
    [InlineData("fr")]
    [InlineData("es")]
    [InlineData("pt")]
    public async Task Long_texts_fit_on_a_phone_and_leave_room_for_the_name_of_the_board(string language)
    {
        const string Overflowing = """
            () => [...document.querySelectorAll('html, .brand span, .top nav, .topics .when')]
                .filter(e => e.scrollWidth > e.clientWidth + 1).map(e => e.outerHTML.slice(0, 200))
            """;
        using var bob = await Reader.NewAsync(ring);
        await bob.OpenAsync("general", "Just now");
        var page = await OpenAsync(ring.A, new() { Locale = language });
        await using var browser = page.Context;
        await page.SetViewportSizeAsync(360, 640);

        await VisitAsync(page, "/");

        await ShowAsync(page, $"phone-{language}");
        Assert.Equal(language, await page.EvaluateAsync<string>("document.documentElement.lang"));
        await page.EvaluateAsync("document.querySelector('.brand span').textContent = 'Connect'");
        Assert.Empty(await page.EvaluateAsync<string[]>(Overflowing));
    }
}
