using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;

namespace Connect.BoardWeb.Features.Tags;

/// <summary>Renames, merges and removes tags, and undoes that. Each is one decision, and no row of a topic changes.</summary>
/// <remarks>Each method throws <see cref="NodeBusyException"/> if the node accepts no writes.</remarks>
public sealed class TagModeration(TagDirectory tags, DecisionWriter decisions, WriteBatcher writes)
{
    /// <summary>If a tag has the new name already, the two become one.</summary>
    /// <param name="name">Its present name. A former one is refused: another moderator may have merged it meanwhile.</param>
    public async Task<Outcome> RenameAsync(ClaimsPrincipal user, string name, string? newName, string? reason, CancellationToken cancel)
    {
        var visible = await tags.VisibleAsync(user, cancel);
        var tag = FindPresent(visible, name);
        if (WhyNot(user, tag is not null, reason) is { } refusal)
            return refusal;
        var (to, fault) = TagName.Parse(newName);
        if (to is null)
            return Refusal.Invalid("name", fault!);
        if (to.Id != tag!.Name.Id)
            to = visible.FindPresent(to.Id)?.Name ?? to;
        else if (visible.Table.Named(to.Id).All(placed => placed.Name.Id != to.Id || placed.Name == to))
            return await writes.WriteAsync(Write.Nothing);
        return await DecideAsync(user, reason, new(tag.Name.Id, TagQueries.Renamed, $"{tag.Name} {to}"));
    }

    /// <summary>Takes a tag off all topics. People can give it again.</summary>
    public async Task<Outcome> RemoveAsync(ClaimsPrincipal user, string name, string? reason, CancellationToken cancel)
    {
        var tag = FindPresent(await tags.VisibleAsync(user, cancel), name);
        if (WhyNot(user, tag is not null, reason) is { } refusal)
            return refusal;
        return await DecideAsync(user, reason, new(tag!.Name.Id, TagQueries.Removed, tag.Name.Text));
    }

    /// <summary>Afterwards all tags are as if the change had never been made.</summary>
    public async Task<Outcome> UndoAsync(ClaimsPrincipal user, Guid id, CancellationToken cancel)
    {
        var change = (await tags.VisibleAsync(user, cancel)).Table.Changes.FirstOrDefault(c => c.Id == id);
        if (WhyNot(user, change is not null, null, T["Tags.NoSuchChange"]) is { } refusal)
            return refusal;
        return await DecideAsync(user, null, new(id, TagQueries.Undone, change!.From.Text));
    }

    private static TagView? FindPresent(VisibleTags visible, string name) => TagName.Of(name) is { } n ? visible.FindPresent(n.Id) : null;

    private static Refusal? WhyNot(ClaimsPrincipal user, bool isFound, string? reason, string? missing = null)
    {
        if (!user.May(Right.ChangeTags))
            return Refusal.Forbidden(T["Selection.OnlyModerators"]);
        return isFound ? Refusal.OfFields(("reason", PostRules.Reason(reason))) : Refusal.NotFound(missing ?? T["Tags.NotFound"]);
    }

    private Task<WriteResult> DecideAsync(ClaimsPrincipal user, string? reason, Change change) =>
        decisions.DecideAsync(user, reason, [change with { After = tags.Known.LatestChange }]);
}
