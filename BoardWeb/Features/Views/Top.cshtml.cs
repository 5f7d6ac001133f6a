using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Reading.Lists;
using Connect.BoardWeb.Web;
using Connect.BoardWeb.Web.Fragments;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Views;

/// <summary>The topics with the most views in a period.</summary>
[GuestPage]
public sealed class TopModel(TopTopics top, ViewReset reset, BoardOverviewReader overview) : TopicListPage
{
    public TopPeriod Period { get; private set; } = null!;

    public async Task<IActionResult> OnGetAsync(string? period, CancellationToken cancel)
    {
        if (TopPeriod.Named(period) is not { } named)
            return NotFound();
        Period = named;
        Topics = (await top.ReadAsync(named, User, null, TopicReader.PageSize, cancel)).ConvertAll(each => With(each.Row, each.Views));
        Overview = await overview.ReadAsync(User, cancel);
        return Page();

        static TopicRow With(TopicRow row, int views) =>
            row with
            {
                Topic = row.Topic with { Details = new([.. row.Topic.Details.Items, new Viewed(views)]) },
            };
    }

    /// <summary>Its form is among the settings of a topic.</summary>
    public async Task<IActionResult> OnPostResetAsync(Guid topic, CancellationToken cancel) =>
        WrittenOrErrorPage($"/t/{topic}", await reset.SaveAsync(User, topic, cancel));

    private sealed record Viewed(int Views) : TopicDetail
    {
        public override void AddTo(HtmlBuilder html) => html.Add($"<span class=\"badge viewed\">{T.Count("Top.Views", Views)}</span>");
    }
}
