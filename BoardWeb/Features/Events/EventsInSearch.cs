using System.Data.Common;
using Connect.BoardWeb.Reading.Search;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Events;

/// <summary>The search finds the post of an event by its places.</summary>
internal sealed class EventsInSearch : ISearchedPart
{
    public Table Table => CoreTables.TopicEvent;

    public IEnumerable<(Guid Post, string Words)> Read(DbConnection connection, IEnumerable<Guid> posts) =>
        from each in EventTable.Latest(connection, posts)
        where each.Plan.IsShown
        select (each.Post, string.Join('\n', each.Plan.OtherPlaces.Prepend(each.Plan.Place)));

    /// <summary>Has the index follow the places of single dates. They are read with their event, which saves a query for other
    /// posts.</summary>
    internal sealed class OfVariants : ISearchedPart
    {
        public Table Table => CoreTables.EventVariant;

        public IEnumerable<(Guid Post, string Words)> Read(DbConnection connection, IEnumerable<Guid> posts) => [];
    }
}
