namespace Connect.BoardWeb.Pages.Frame;

/// <summary>The menu beside a page of the own account or of the staff.</summary>
public sealed record SectionMenu(Section Current, IReadOnlyList<IGrouping<SectionGroup, Section>> Groups)
{
    public bool IsOfAccount => Current.Group == SectionGroup.Account;

    /// <summary>Null if the requested page belongs to no section of this user.</summary>
    public static SectionMenu? Of(HttpContext context, IEnumerable<Section> all)
    {
        var current = (
            from section in all
            where !section.LeadsAway
            from address in section.Also.Append(section.Address)
            where context.Request.Path.StartsWithSegments(address) && section.IsFor(context.User)
            orderby address.Length descending
            select section
        ).FirstOrDefault();
        if (current is null)
            return null;
        var shown = all.Where(s => (s.Group == SectionGroup.Account) == (current.Group == SectionGroup.Account) && s.IsFor(context.User));
        return new(current, [.. shown.OrderBy(s => s.Group).ThenBy(s => s.Place).GroupBy(s => s.Group)]);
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
