using System.Security.Claims;
using Connect.BoardWeb.Accounts;

namespace Connect.BoardWeb.Pages.Frame;

/// <summary>The headings of the menus. <see cref="Account"/> is a menu of its own, and the others are that of the staff.</summary>
public enum SectionGroup
{
    Account,
    Staff,
    People,
    Content,
    Board,
    System,
}

/// <summary>An entry in the menu of the own account or of the staff, registered as a service. The pages at and below its address are shown
/// beside that menu, unless they set <c>ViewData["Frame"]</c> to false.</summary>
/// <param name="Place">Its position within the group. The core uses multiples of 10.</param>
public sealed record Section(SectionGroup Group, int Place, string Address, Func<string> Title)
{
    /// <summary>Who gets the entry. It protects no page.</summary>
    public Func<ClaimsPrincipal, bool> IsFor { get; init; } =
        Group == SectionGroup.Account ? user => Identity.AccountOf(user) is not null : user => user.May(Right.ChangeSettings);

    /// <summary>The address of the entry whose tab it is; null for an entry of the menu. Users without that entry get it as one.</summary>
    public string? Under { get; init; }

    /// <summary>Further addresses that belong to it, or whole routes like <c>/c/{slug}/settings</c>.</summary>
    public IReadOnlyList<string> Also { get; init; } = [];

    /// <summary>The address of the help that its pages link to; null for none.</summary>
    public string? Help { get; init; }

    /// <summary>It leads to a page without the menu.</summary>
    public bool LeadsAway { get; init; }

    /// <summary>The number of things that wait there; null for none.</summary>
    public Func<HttpContext, Task<int?>>? Count { get; init; }
}
