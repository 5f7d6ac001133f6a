using Connect.BoardWeb.Integrations.Webhooks;

namespace Connect.BoardWeb.Features.Tags;

/// <summary>A webhook can name a tag that no topic has yet, and follows it through renamings and merges.</summary>
internal sealed class WebhookTags(TagDirectory tags) : IWebhookTags
{
    public (List<string> Names, string? Fault) Parse(IEnumerable<string?> lists)
    {
        var parsed = TagName.Split(lists).Select(TagName.Parse).ToList();
        var names = parsed.Select(each => each.Name).OfType<TagName>().DistinctBy(name => name.Id);
        return ([.. names.Select(name => name.Text)], parsed.Find(each => each.Fault is not null).Fault);
    }

    public string NameNow(string name, Guid since) =>
        tags.Known.Changes.Where(change => change.Id > since)
            .Aggregate(TagName.Of(name), (now, change) => change.From.Id == now?.Id ? change.To ?? now : now)
            ?.Text
        ?? name;

    public bool IsOn(Guid topic, string name) => TagName.Of(name) is { } tag && tags.Known.Has(topic, tag.Id);
}
