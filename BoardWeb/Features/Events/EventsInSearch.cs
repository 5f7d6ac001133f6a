using System.Data.Common;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Reading.Search;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Events;

/// <summary>The search finds the post of an event by its place.</summary>
internal sealed class EventsInSearch(ChangeFeed feed) : ISearchedPart
{
    public Table Table => CoreTables.TopicEvent;

    public IEnumerable<(Guid Post, string Words)> Read(DbConnection connection, IEnumerable<Guid> posts) =>
        feed.Has(Table)
            ? EventTable.WithoutDates(connection, posts).Where(each => each.Plan.IsShown).Select(each => (each.Post, each.Plan.Place))
            : [];
}
