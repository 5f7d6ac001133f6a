using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing.Gate;
using Connect.Node.Decisions;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>The template of a channel. It is too long for a decision, so the decision names a row with the text.</summary>
public sealed class TopicTemplates(BoardDatabase database, DecisionReader decisions, WriteBatcher writes) : ITopicTemplates, IReturningWords
{
    public const int MaxLength = BoardLimits.MaxTemplate;

    public static readonly Table Declaration = new()
    {
        Name = "topic_template",
        Step = 22,
        Columns = [Column.Id("channel_id"), Column.Id("author_id"), Column.Text("body", MaxLength).Setting()],
        Owner = "author_id",
        Needs = (Right.ChangeChannel, null),
        Place = Place.Channel("channel_id"),
        Export = new("topic-template"),
        Erasure = [],
        Move = Move.Stays,
        Followed = null,
    };

    public async Task<string?> OfAsync(ChannelView channel, CancellationToken cancel)
    {
        if (!Guid.TryParse(channel.State.Text(IdeaKinds.Template), out var id))
            return null;
        const string Sql = "SELECT body FROM topic_template WHERE id = @id AND channel_id = @channel";
        return await database.ReadAsync(
            c => c.ExecuteScalar<string?>(Sql, new { id = Ids.Bytes(id), channel = Ids.Bytes(channel.Id) }),
            cancel
        );
    }

    /// <summary>The channel can have been opened since an earlier template was replaced.</summary>
    async IAsyncEnumerable<(Guid Topic, Guid Gone)> IReturningWords.OfAsync(Guid subject, string kind, string value)
    {
        if (kind != IdeaKinds.Template || value.Length == 0)
            yield break;
        var history = await decisions.HistoryAsync(subject, kind, CancellationToken.None);
        if (history.SkipWhile(decision => decision.Value != value).ElementAtOrDefault(1) is { } replacement)
            yield return (subject, replacement.Id);
    }

    /// <param name="body">Markdown; empty for no template.</param>
    public async Task<Outcome> SetAsync(ClaimsPrincipal user, ChannelView channel, string? body, CancellationToken cancel)
    {
        if (!user.May(Right.ChangeChannel))
            return Refusal.Forbidden(T["Ideas.OnlyAdministrators"]);
        if (body is null)
            return Refusal.OfBody(T["BodyMissing"]);
        var text = string.IsNullOrWhiteSpace(body) ? null : body.ReplaceLineEndings("\n");
        if (text?.Length > MaxLength)
            return Refusal.OfBody(T["Template.TooLong", MaxLength, text.Length]);
        if (text is not null && PostRules.Body(text).Fault is { } fault)
            return Refusal.OfBody(fault);
        if (text == await OfAsync(channel, cancel))
            return await writes.WriteAsync(Write.Nothing);

        var me = Identity.AccountOf(user)!.Value;
        return new(await writes.WriteAsync(new(next => [.. Rows(next)])), null) { Decided = [(IdeaKinds.Template, text ?? "")] };

        IEnumerable<NewRow> Rows(Func<Guid> next)
        {
            var row = next();
            if (text is not null)
                yield return new(row, Declaration, [channel.Id, me, text]);
            yield return new NewDecision(next(), channel.Id, IdeaKinds.Template, text is null ? "" : DecisionProperty.IdText(row), me, "");
        }
    }
}
