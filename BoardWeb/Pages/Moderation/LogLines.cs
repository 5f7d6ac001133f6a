using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Languages;
using Connect.Node.Decisions;
using Microsoft.AspNetCore.Html;

namespace Connect.BoardWeb.Pages.Moderation;

/// <summary>Describes decisions with the lines that their kinds declare.</summary>
public static class LogLines
{
    public static IHtmlContent Of(LoggedDecision entry, GroupTable groups)
    {
        var decision = entry.Decision;
        var decided = new Decided(decision.Subject, decision.Property, decision.Value, decision.ById)
        {
            Group = Values.IdIn(decision.Value) is { } id && groups.Find(id) is { } group ? (group.Address, group.Name) : null,
        };
        var line = decision.Kind?.Log(decided) ?? Line.About("Log.Other", decision.Property, decision.Value);
        if (ReviewHistory.ChoiceIn(decision) != decision.Value)
            line = Line.About("Log.PlaceApproved");
        return line.ToHtml(
            entry switch
            {
                { Address: null } => entry.About,
                { IsUserText: true } => new HtmlFormattableString("<a href=\"{0}\" dir=\"auto\">{1}</a>", entry.Address, entry.About),
                _ => new HtmlFormattableString("<a href=\"{0}\">{1}</a>", entry.Address, entry.About),
            }
        );
    }
}
