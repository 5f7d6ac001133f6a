using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Publishing;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>The fields of a form for one right in a channel.</summary>
/// <param name="Field">The name of its audience in the form.</param>
/// <param name="Prefix">That of its people and groups.</param>
/// <param name="Audience">One of <see cref="Audiences.NameOf"/>.</param>
/// <param name="People">Names, separated by commas.</param>
/// <param name="Groups">The ids of the checked groups.</param>
public sealed record RightFields(string Field, string Prefix, string? Audience, string? People, string[] Groups)
{
    /// <summary>A form that has none of the fields changes nothing.</summary>
    public RightChoice? Choice =>
        Audience is null && People is null && Groups.Length == 0 ? null : new(Audience, ChannelPeople.Split(People), Groups);
}

/// <summary>A page with the fields for who can read, write and moderate in a channel, and its parent.</summary>
public abstract class ChannelFormPage(ChannelReader channels) : RowFormPage
{
    public RightFields Read { get; private set; } = new("Audience", "", null, null, []);

    public RightFields Start { get; private set; } = new(nameof(Start), nameof(Start), null, null, []);

    public RightFields Reply { get; private set; } = new(nameof(Reply), nameof(Reply), null, null, []);

    /// <summary>It has no audience.</summary>
    public RightFields Moderators { get; private set; } = new(nameof(Moderators), nameof(Moderators), null, null, []);

    /// <summary>The id of the chosen parent; empty for none, and null if the form has no such field.</summary>
    public string? Parent { get; private set; }

    /// <summary>The channels that can be the parent.</summary>
    public IReadOnlyList<ChannelView> Parents { get; private set; } = [];

    [BindProperty]
    public string? Title { get; set; }

    protected ChannelReader Channels => channels;

    /// <summary>Reads the fields that were sent.</summary>
    protected AccessChoice Entered()
    {
        var form = Request.HasFormContentType ? Request.Form : FormCollection.Empty;
        (Read, Start, Reply, Parent) = (Sent(Read), Sent(Start), Sent(Reply), form[nameof(Parent)]);
        Moderators = Sent(Moderators);
        return new(Read.Choice, Start.Choice, Reply.Choice, Parent)
        {
            Moderators = Moderators.Choice is { } named ? new(named.People, named.Groups) : null,
        };

        RightFields Sent(RightFields right) =>
            right with
            {
                Audience = form[right.Field],
                People = form[right.Prefix + nameof(right.People)],
                Groups = [.. form[right.Prefix + nameof(right.Groups)].OfType<string>()],
            };
    }

    /// <summary>Fills the fields that were not sent with the rules of a channel.</summary>
    protected async Task ShowAsync(ChannelRules rules, ChannelPeople people, CancellationToken cancel)
    {
        (Read, Start, Reply) = (await OfAsync(Read, rules.Read), await OfAsync(Start, rules.Start), await OfAsync(Reply, rules.Reply));
        Moderators = await OfAsync(Moderators, new(Audience.People, rules.Moderators));
        Parent ??= $"{rules.Parent}";

        async Task<RightFields> OfAsync(RightFields fields, ChannelRight right)
        {
            if (fields.Choice is not null)
                return fields;
            var namesPeople = right.Audience > Audience.Members;
            return fields with
            {
                Audience = Audiences.NameOf(right.Audience),
                People = namesPeople ? await people.NamesAsync(right, cancel) : null,
                Groups = namesPeople ? [.. right.Named.Select(id => $"{id}")] : [],
            };
        }
    }

    /// <param name="channel">Null for a new one.</param>
    protected async Task LoadParentsAsync(ChannelView? channel, CancellationToken cancel)
    {
        var all = await channels.AllAsync(User, cancel);
        var isParent = channel is not null && all.Exists(c => c.Rules.Parent == channel.Id);
        Parents = all.FindAll(c =>
            c.Id == channel?.Rules.Parent || (!isParent && c.Id != channel?.Id && c is { IsDeleted: false, Rules.Parent: null })
        );
    }
}
