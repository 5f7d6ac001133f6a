using System.Text.Json.Nodes;
using Connect.Importers.Forums;
using Connect.Importers.Transfer;
using Connect.Node.Database;
using Connect.Node.Decisions;
using static Connect.Node.Tables.BoardLimits;

namespace Connect.Importers.Moving;

/// <summary>The templates for replies, which become saved replies, and what all kinds of templates share.</summary>
internal sealed class MovedTemplates(ForumIds ids, MoveTally tally)
{
    public IEnumerable<MovedObject> Of(IEnumerable<OldReply> replies, ForumLinks links)
    {
        var count = 0;
        foreach (var reply in replies)
        {
            if (count == MaxSavedReplies)
            {
                tally.LeaveOut(OldKind.Template, $"more than {MaxSavedReplies} for replies");
                continue;
            }
            var body = reply.Text(new PostLinks(links));
            if (!Fits(body, MaxReplyBody))
                continue;
            count++;
            var fields = new JsonObject { ["title"] = OldText.Line(reply.Title, MaxReplyTitle, "(no title)"), ["body"] = body };
            foreach (var item in Named(ids.SavedReply(reply.Key), SettingKinds.SavedReply, "saved-reply", fields))
                yield return item;
        }
    }

    /// <summary>Also counts the template.</summary>
    public bool Fits(string text, int max)
    {
        if (string.IsNullOrWhiteSpace(text) || text.Length > max)
        {
            tally.LeaveOut(OldKind.Template, $"empty, or longer than {max:N0} characters");
            return false;
        }
        tally.Import(OldKind.Template);
        return true;
    }

    /// <summary>A row with a text, and the decision that names it. Another text gets another row, so a newer dump changes only the
    /// decision.</summary>
    public MovedObject[] Named(Guid subject, string property, string type, JsonObject fields)
    {
        fields["author"] = ids.Forum;
        var row = DerivedId.Of(Uuid7.TimeOf(subject), $"forum {type}", $"{subject:N}\n{fields.ToJsonString()}");
        return [new(type, row, $"{subject:N}", fields), MovedObject.Decision(subject, property, $"{row:N}", ids.Forum)];
    }
}
