using System.Security.Claims;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages.Forum;
using Connect.BoardWeb.Pages.Triage;
using Connect.BoardWeb.Publishing;

namespace Connect.BoardWeb.Features.Tags;

/// <summary>Adds a tag to topics, or removes one. Their other tags stay.</summary>
public sealed class TagMenu(TagDirectory directory, TagWriter writer) : ITopicMenu
{
    /// <summary>So many existing tags fit into the menu.</summary>
    private const int MaxSuggested = 8;

    public string Name => TagWriter.Field;

    public char Key => 't';

    public string Title => T["Tags"];

    /// <summary>The frame of a topic contains all that this reads.</summary>
    public static bool IsShown(TopicPage page, ClaimsPrincipal user) =>
        !page.Topic.IsConversation && TopicEditing.MayRename(page.Topic, page.Channel, user);

    public Refusal? WhyNot(TopicView topic, ClaimsPrincipal user) => TagWriter.WhyNot(topic, user);

    /// <summary>A typed name adds its tag, also if the topics have it. So Enter never removes one by accident.</summary>
    public async Task<List<MenuChoice>> ChoicesAsync(
        IReadOnlyList<TopicView> topics,
        string typed,
        ClaimsPrincipal user,
        CancellationToken cancel
    )
    {
        var channel = topics.All(topic => topic.Channel == topics[0].Channel) ? topics[0].Channel : Guid.Empty;
        var known = await writer.SharedWithAsync(channel, user, cancel);
        var present = topics.SelectMany(TagsOfTopic.Of).DistinctBy(name => name.Id).ToList();
        if (typed.Length == 0)
            return [.. present.Select(Removal), .. Additions(known.All().Select(tag => tag.Name).Where(name => !IsOnAll(name)))];
        var asTyped = new MenuChoice(typed, T["Tags.AddNamed", typed]);
        // The writer splits a list, and says what is wrong with a name.
        if (TagName.Split([typed]).ToList() is not [var one] || TagName.Parse(one).Name is not { } wanted)
            return [asTyped];
        var found = known.All(wanted.Text).Select(tag => tag.Name).OrderByDescending(name => name.Id == wanted.Id).ToList();
        var begins = found.ToLookup(name => name.Key.StartsWith(wanted.Key, StringComparison.Ordinal));
        MenuChoice[] added = found.Exists(name => name.Id == wanted.Id) ? [] : [asTyped];
        var removed = present.Where(name => name.Key.Contains(wanted.Key, StringComparison.Ordinal)).Select(Removal);
        return [.. Additions(begins[true]), .. added, .. Additions(begins[false]), .. removed];

        bool IsOnAll(TagName name) => topics.All(topic => TagsOfTopic.Of(topic).Any(other => other.Id == name.Id));

        IEnumerable<MenuChoice> Additions(IEnumerable<TagName> names) =>
            names.Take(MaxSuggested).Select(name => new MenuChoice(name.Text, name.Text) { IsCurrent = IsOnAll(name) });

        static MenuChoice Removal(TagName name) => new(name.Text, T["Tags.RemoveNamed", name.Text]) { Takes = true };
    }

    public async Task<Outcome> ChooseAsync(TopicView topic, string value, bool takes, ClaimsPrincipal user, CancellationToken cancel)
    {
        var present = (await directory.VisibleAsync(user, cancel)).Table.NamesOf(topic.Id);
        var taken = takes ? TagName.Of(value)?.Id : null;
        var kept = present.Where(name => name.Id != taken).Select(name => name.Text);
        return await writer.SetAsync(user, topic, takes ? kept : kept.Append(value), cancel);
    }
}
