namespace Connect.BoardWeb.Tests.Histories.Actions;

/// <summary>Personal addresses of the calendar.</summary>
internal static class CalendarActions
{
    private const string Page = "/account/calendar";

    [Action(1, Needs.Nothing)]
    public static Task CreateCalendarAddress(Scene s)
    {
        s.Changes(Page);
        return s.SendAsync(s.Writer(), $"POST /account/calendar?handler=create");
    }

    [Action(1, Needs.Nothing, After = nameof(CreateCalendarAddress))]
    public static Task RevokeCalendarAddress(Scene s)
    {
        s.Changes(Page);
        return s.SendAsync(s.Writer(), $"POST /account/calendar?handler=revoke", ("confirmed", true));
    }
}
