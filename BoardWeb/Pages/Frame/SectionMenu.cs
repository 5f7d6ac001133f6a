namespace Connect.BoardWeb.Pages.Frame;

/// <summary>The menu beside a page of the own account or of the staff.</summary>
/// <param name="Shown">All entries and tabs that the user gets, in their order.</param>
public sealed record SectionMenu(Section Current, IReadOnlyList<Section> Shown)
{
    public bool IsOfAccount => Current.Group == SectionGroup.Account;

    public IEnumerable<IGrouping<SectionGroup, Section>> Groups => Shown.Where(s => EntryOf(s) == s).GroupBy(s => s.Group);

    /// <summary>The entry of the menu that leads to a section.</summary>
    public Section EntryOf(Section section) => Shown.FirstOrDefault(s => s.Address == section.Under) ?? section;

    /// <summary>The entry of a section, and then all others under it.</summary>
    public List<Section> TabsOf(Section section) => [EntryOf(section), .. Shown.Where(s => s.Under == EntryOf(section).Address)];

    /// <summary>Null if the requested page belongs to no section of this user.</summary>
    public static SectionMenu? Of(HttpContext context, IEnumerable<Section> all)
    {
        var route = "/" + (context.GetEndpoint() as RouteEndpoint)?.RoutePattern.RawText?.TrimStart('/');
        var current = (
            from section in all
            where !section.LeadsAway
            from address in section.Also.Append(section.Address)
            where (address == route || context.Request.Path.StartsWithSegments(address)) && section.IsFor(context.User)
            orderby address.Length descending
            select section
        ).FirstOrDefault();
        if (current is null)
            return null;
        var shown = all.Where(s => (s.Group == SectionGroup.Account) == (current.Group == SectionGroup.Account) && s.IsFor(context.User));
        return new(current, [.. shown.OrderBy(s => s.Group).ThenBy(s => s.Place)]);
    }

    /// <summary>Null for the entries at the top.</summary>
    public static string? TitleOf(SectionGroup group) =>
        group switch
        {
            SectionGroup.People => T["People"],
            SectionGroup.Content => T["Section.Content"],
            SectionGroup.Board => T["Section.Board"],
            SectionGroup.System => T["Section.System"],
            _ => null,
        };
}
