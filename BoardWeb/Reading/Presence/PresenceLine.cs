using Connect.BoardWeb.Languages;
using Connect.Node.Presence;

namespace Connect.BoardWeb.Reading.Presence;

/// <summary>The readers of a topic, for all its open pages. Thread-safe.</summary>
public sealed class PresenceLine(TopicPresence here)
{
    private Translation? _last;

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

    private sealed record Translation(string Edition, string Text);
}
