using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Search;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>A page about a topic whose form names another one, with <c>_TopicPicker.cshtml</c>. Without scripts, a form with words comes
/// back with the topics that they can mean.</summary>
public abstract class TopicPickingPage : BoardPage
{
    public TopicView Topic { get; protected set; } = null!;

    /// <summary>The address of the other topic or of a post in it, or some of its words.</summary>
    [BindProperty]
    public string? To { get; set; }

    /// <summary>The address of one of the <see cref="Offered"/> topics. It counts instead of <see cref="To"/>.</summary>
    [BindProperty]
    public string? Picked { get; set; }

    public IReadOnlyList<SuggestedTopic> Offered { get; private set; } = [];

    private TopicPicker Picker => HttpContext.RequestServices.GetRequiredService<TopicPicker>();

    /// <summary>The topic that the form names; null if its field is empty. Also null for words, and then the form has an error.</summary>
    protected async Task<Guid?> PickAsync(CancellationToken cancel)
    {
        To = Picked ?? To;
        if (string.IsNullOrWhiteSpace(To))
            return null;
        if (await Picker.AddressedAsync(To, User, cancel) is { } id)
            return id;
        Offer(await Picker.OfferAsync(To, User, cancel));
        AddError(nameof(To), Offered.Count > 0 ? T["Picker.Choose"] : T["Picker.None"]);
        return null;
    }

    protected async Task OfferSimilarAsync(CancellationToken cancel) => Offer(await Picker.SimilarToAsync(Topic.Title, User, cancel));

    private void Offer(List<SuggestedTopic> topics) => Offered = topics.FindAll(other => other.Url != $"/t/{Topic.Id}");
}
