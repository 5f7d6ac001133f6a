using System.Text;
using System.Text.Json;
using Connect.BoardWeb.Features.Drawings;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.BoardWeb.Tests.Applications.Drawings;

/// <summary>How the open pages of a drawing get its events.</summary>
public sealed class PageGroupTests
{
    private const int Side = 16;

    private static readonly TimeSpan Turn = PageGroups.PausePerPage * PageGroups.GroupSize;

    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));
    private readonly OpenDrawing _canvas;
    private int _placed;

    public PageGroupTests() => _canvas = new(Guid.Empty, new(DrawingFormat.Canvas, Side, Side, WaitSeconds: 0), _time);

    [Fact]
    public void All_pages_get_the_first_edit_at_once_and_further_ones_in_turns()
    {
        var pages = Open(3 * PageGroups.GroupSize);
        Place(after: 3 * Turn);
        Assert.All(pages, page => Assert.Equal(["changes"], page.Read()));
        for (var turn = 0; turn < 6; turn++)
        {
            Place(after: Turn);
            Assert.Equal(pages.Chunk(PageGroups.GroupSize).ElementAt(turn % 3), pages.FindAll(page => page.Read().Count > 0));
        }
        _time.Advance(3 * Turn);
        _canvas.SendChanges();
        pages.ForEach(page => page.Read());
        Assert.All(pages, page => Assert.Equal(_canvas.ReadCanvas(c => c.Colors()), page.Colors));
    }

    [Fact]
    public void Pages_that_come_go_and_miss_events_have_no_gap_and_end_with_the_canvas()
    {
        var pages = Open(PageGroups.GroupSize);
        for (var round = 0; round < 60; round++)
        {
            Place(after: Turn / 2);
            pages.AddRange(Open(4));
            _canvas.Unsubscribe(pages[0].Page);
            pages.RemoveAt(0);
            foreach (var page in pages.Where((_, number) => round % (1 + (number % 20)) == 0))
                page.Read();
        }
        _time.Advance(10 * Turn);
        _canvas.SendChanges();
        pages.ForEach(page => page.Read());
        Assert.Equal(pages.Count, _canvas.Pages);
        Assert.All(pages, page => Assert.Equal(_canvas.ReadCanvas(c => c.Colors()), page.Colors));
        Assert.All(pages, page => Assert.Equal($"{_canvas.Position}", page.Position));
    }

    [Fact]
    public void A_page_that_is_behind_catches_up_with_one_event_and_the_latest_cursors()
    {
        var page = Open(1)[0];
        for (var number = 0; number < 300; number++)
        {
            _canvas.Send(DrawingEvent.Of("cursors", number));
            Place(after: Turn);
        }
        Assert.Equal(["changes", "cursors 299"], page.Read());
        Assert.Equal(_canvas.ReadCanvas(c => c.Colors()), page.Colors);
        Assert.Empty(page.Read());
    }

    [Fact]
    public void A_page_that_is_behind_gets_no_edits_of_a_replaced_drawing()
    {
        var page = Open(1)[0];
        Place(after: Turn);
        _canvas.Send(DrawingEvent.Replaced());
        Place(after: Turn);
        _canvas.Send(DrawingEvent.Of("cursors", 1));
        Assert.Equal(["reload replaced"], page.Read());
        Assert.True(_canvas.Subscribe(DrawingPosition.Start).Missed.IsLast);
    }

    [Fact]
    public void All_pages_of_a_quiet_drawing_get_pings()
    {
        var pages = Open(PageGroups.GroupSize + 1);
        _time.Advance(TimeSpan.FromSeconds(9));
        _canvas.SendChanges();
        Assert.All(pages, page => Assert.Empty(page.Read()));
        _time.Advance(TimeSpan.FromSeconds(1));
        _canvas.SendChanges();
        Assert.All(pages, page => Assert.Equal(["ping still here"], page.Read()));
    }

    private List<Watcher> Open(int count) => [.. Enumerable.Range(0, count).Select(_ => new Watcher(_canvas))];

    private void Place(TimeSpan after)
    {
        _time.Advance(after);
        _placed++;
        var edit = new DrawingEdit(EditOp.Pixel, Points: [_placed % Side, _placed % 3, 1 + (_placed % 15)]);
        _canvas.Add([new(Guid.CreateVersion7(_time.GetUtcNow()), 1 + (_placed % 2), Guid.Empty, Guid.Empty, edit.ToJson())]);
        _canvas.SendChanges();
    }

    private sealed class Watcher
    {
        private readonly OpenDrawing _canvas;

        public Watcher(OpenDrawing canvas)
        {
            var (missed, page) = canvas.Subscribe(DrawingPosition.Start);
            (_canvas, Page) = (canvas, page);
            Apply(missed);
        }

        public PageGroups.Page Page { get; }

        public byte[] Colors { get; } = new byte[Side * Side / 2];

        public string Position { get; private set; } = $"{DrawingPosition.Start}";

        /// <summary>Applies the waiting events, and returns their names, with the data of all but changes.</summary>
        public List<string> Read() => Page.News.IsCompleted ? [.. _canvas.Take(Page).Select(Apply)] : [];

        private string Apply(DrawingEvent next)
        {
            var lines = Encoding.UTF8.GetString(next.Bytes).Split('\n');
            var (name, data) = (lines[0]["event: ".Length..], lines[1]["data: ".Length..]);
            if (name != "changes")
                return $"{name} {data}";
            var changes = JsonSerializer.Deserialize<DrawingChanges>(data, JsonSerializerOptions.Web)!;
            Assert.Equal(Position, changes.From);
            Position = changes.Position;
            foreach (var value in changes.Pixels.Chunk(3).Select(bytes => (bytes[0] << 16) | (bytes[1] << 8) | bytes[2]))
            {
                var (index, shift) = (value >> 5, (value & 16) == 0 ? 4 : 0);
                Colors[index] = (byte)((Colors[index] & ~(15 << shift)) | ((value & 15) << shift));
            }
            return name;
        }
    }
}
