using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>A kind of <see cref="NewMention"/> that stands for all people with a row about the user's post. A feature writes it, and
/// registers it as a service. Emails leave it out.</summary>
/// <param name="Table">Its place is the post, and its owner the person.</param>
/// <param name="Counts">An SQL condition for the rows <c>r</c> that count.</param>
/// <param name="Text">Gets the name of the latest person, and the number of people.</param>
public sealed record GroupedNotice(string Name, Table Table, string Counts, Func<string?, int, string> Text)
{
    /// <summary>An SQL condition: the notification <c>m</c> of the user <c>@me</c> has this kind, and still stands for somebody. The row
    /// of an ignored person stands for the people after them, who have caused none of their own.</summary>
    internal string Applies =>
        $"(m.kind = '{Name}' AND EXISTS (SELECT 1 {OfOthers} AND r.{Table.Place.Column} = m.post_id "
        + "AND (m.author_id NOT IN @ignored OR r.id > m.id)))";

    private string OfOthers => $"FROM {Table} r WHERE r.{Table.Owner} <> @me AND r.{Table.Owner} NOT IN @ignored AND {Counts}";

    /// <summary>The number of other people and the latest one, for each of these posts that has any.</summary>
    internal IEnumerable<(GroupedNotice Kind, Guid Post, int People, Guid Latest)> Read(
        DbConnection connection,
        IEnumerable<Guid> posts,
        Guid me,
        IgnoreList ignored
    ) =>
        connection
            .Query<(byte[] Post, int People, byte[] Latest)>(
                $"""
                SELECT x.post, x.people, l.{Table.Owner} FROM (
                  SELECT r.{Table.Place.Column} AS post, COUNT(DISTINCT r.{Table.Owner}) AS people, {RowOrder.Latest("r.id")} AS latest
                  {OfOthers} AND r.{Table.Place.Column} IN @posts GROUP BY 1
                ) x JOIN {Table} l ON l.id = x.latest
                """,
                new
                {
                    posts = posts.Select(Ids.Bytes),
                    me = Ids.Bytes(me),
                    ignored = ignored.Parameter,
                }
            )
            .Select(r => (this, Ids.Of(r.Post), r.People, Ids.Of(r.Latest)));
}
