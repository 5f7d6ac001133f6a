using System.Net.ServerSentEvents;
using System.Threading.Channels;

namespace Connect.LoadTests.ScenarioFiles.Running;

/// <summary>Loads a page again after events of its stream, as the script of a list does for its numbers of unread posts.</summary>
/// <param name="name">Of the event. Its data is the mean pause before the request, in ms.</param>
internal sealed class PageReload(string name, Func<Task> load)
{
    /// <summary>Ends with the stream.</summary>
    public async Task FollowAsync(HttpContent stream, CancellationToken closing)
    {
        // All events during one pause cause one further request.
        var pauses = Channel.CreateBounded<int>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest });
        _ = LoadAsync(pauses.Reader, closing);
        try
        {
            var events = SseParser.Create(await stream.ReadAsStreamAsync(closing), (_, data) => int.TryParse(data, out var n) ? n : 0);
            await foreach (var item in events.EnumerateAsync(closing))
            {
                if (item.EventType == name)
                    pauses.Writer.TryWrite(Math.Max(0, item.Data));
            }
        }
        finally
        {
            pauses.Writer.Complete();
        }
    }

    private async Task LoadAsync(ChannelReader<int> pauses, CancellationToken closing)
    {
        await foreach (var pause in pauses.ReadAllAsync(closing))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(pause * (0.5 + Random.Shared.NextDouble())), closing);
            await load();
        }
    }
}
