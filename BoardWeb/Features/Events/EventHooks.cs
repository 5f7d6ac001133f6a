using Connect.BoardWeb.Data;
using Connect.BoardWeb.Integrations.Webhooks;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Events;

/// <summary>What webhooks and chats learn of events.</summary>
internal sealed class EventHooks(BoardDatabase database, TimeProvider time)
{
    private const string Changed = "event.changed",
        Answered = "event.answered";

    public static void Add(IServiceCollection services)
    {
        services.AddSingleton<EventHooks>();
        foreach (var table in new[] { CoreTables.TopicEvent, CoreTables.EventDate })
            services.AddSingleton(p => p.GetRequiredService<EventHooks>().HookOf(Changed, table, () => T["Events.HookChanged"]));
        // The other variants are written with a new version of the event.
        services.AddSingleton(p =>
            p.GetRequiredService<EventHooks>().HookOf(Changed, CoreTables.EventVariant, () => T["Events.HookChanged"]) with
            {
                Where = $"{Removal.Spares("e")} AND e.extent = '{VariantTable.OneDate}'",
            }
        );
        foreach (var table in new[] { CoreTables.EventAnswer, CoreTables.EventDateAnswer })
            services.AddSingleton(p => p.GetRequiredService<EventHooks>().HookOf(Answered, table, () => T["Events.HookAnswered"]));
    }

    private FeatureEvent HookOf(string name, Table table, Func<string> label) =>
        new(name, table, "post_id", label)
        {
            IsAboutPost = true,
            Where = Removal.Spares("e"),
            DescribeAsync = (row, cancel) => DescribeAsync(name, row, cancel),
        };

    private async Task<EventDetail?> DescribeAsync(string name, EventRow row, CancellationToken cancel)
    {
        if (row.Post.IsDeleted)
            return null;
        if (PostEvent.Of(row.Post) is not { Plan: var plan } shown)
            return new(EventField.Field, new { removed = true }, T["Events.Cancelled"]);
        var now = time.GetUtcNow();
        var day = plan.Repeats is null ? null : await database.ReadAsync(c => SeriesTables.DayOf(c, row.Id), cancel);
        // The change that took the date away has its own event.
        if (name == Changed && day is { } named && !plan.HasDate(named))
            return null;
        var date = day is null ? plan.Next(now) : plan.On(day.Value);
        var state = date.IsCancelled ? T["Events.Cancelled"] : T.Count("Events.CountGoing", shown.CountsOn(date.Day).Going);
        // A program that knows no series would take a cancelled date for the whole event.
        var item = PostEventItem.Of(shown, name == Answered ? date : plan.Next(now), now);
        return new(EventField.Field, item, $"{(day is null ? plan.InWords(now) : date.WhenAndWhere())} · {state}");
    }
}
