using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Languages;
using Connect.Node.Presence;

namespace Connect.BoardWeb.Reading.Presence;

/// <summary>The readers of a topic, for all its open pages. Thread-safe.</summary>
public sealed class PresenceLine(TopicPresence here)
{
    private Translation? _last;
    private PresenceLine? _withoutNames;

    public TopicPresence Here => here;

    /// <summary>The result of <see cref="PresenceText.Of"/>. Pages with the same language share it.</summary>
    public string Text
    {
        get
        {
            if (_last is not { } last || last.Edition != Language.Edition)
                _last = last = new(Language.Edition, PresenceText.Of(here));
            return last.Text;
        }
    }

    /// <summary>Only members learn who is here. Anybody else could record what a person reads.</summary>
    public static bool ShowsNamesTo(ClaimsPrincipal reader) => Identity.IsMember(reader);

    /// <summary>This line, or one that only counts the people.</summary>
    public PresenceLine For(ClaimsPrincipal reader) =>
        here.People.Count == 0 || ShowsNamesTo(reader)
            ? this
            : _withoutNames ??= new(here with { People = [], More = here.People.Count + here.More });

    /// <summary>Like <see cref="For"/>, but empty if it would tell the reader only of themselves.</summary>
    public PresenceLine OnPageOf(ClaimsPrincipal reader) =>
        here.Count == 1 && here.People.SingleOrDefault()?.Id == Identity.AccountOf(reader)
            ? new(TopicPresence.Empty(here.Topic))
            : For(reader);

    private sealed record Translation(string Edition, string Text);
}
