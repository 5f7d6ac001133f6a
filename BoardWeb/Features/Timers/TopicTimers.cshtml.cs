using System.Globalization;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Publishing;
using Connect.Node.Decisions;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Timers;

/// <summary>A time in the form, as it was typed.</summary>
/// <param name="Offset">The minutes by which it is ahead of UTC. Only a script sets it.</param>
public sealed record TimerInput(string? Text, int? Offset)
{
    /// <summary>No time zone is further from UTC. Minutes.</summary>
    private const int MaxOffset = 14 * 60;

    private static readonly string[] Formats = ["yyyy-MM-ddTHH:mm", "yyyy-MM-ddTHH:mm:ss", "yyyy-MM-dd H:mm", "yyyy-MM-dd"];

    public DateTimeOffset? Time =>
        DateTimeOffset.TryParseExact(Text?.Trim(), Formats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
        && time.Year is > 1 and < 9999
            ? time.AddMinutes(-Math.Clamp(Offset ?? 0, -MaxOffset, MaxOffset))
            : null;

    public bool IsValid => string.IsNullOrWhiteSpace(Text) || Time is not null;

    public static TimerInput Of(DateTimeOffset? time) => new(time?.ToString(Formats[0], CultureInfo.InvariantCulture), 0);
}

/// <summary>The form for the timers of a topic. It also takes the one among the settings of a channel.</summary>
[Authorize]
public sealed class TopicTimersModel(TopicReader topics, ChannelReader channels, TimerReader timers, TimerWriter writer) : BoardPage
{
    public TopicView Topic { get; private set; } = null!;

    public TimerInput Locking { get; private set; } = null!;

    public TimerInput Unpinning { get; private set; } = null!;

    [BindProperty]
    public string? Days { get; set; }

    /// <summary>Negative if the text is no number, so that the writer refuses it.</summary>
    private int? DayCount => string.IsNullOrWhiteSpace(Days) ? null : TimerKinds.DaysIn(Days) ?? -1;

    public async Task<IActionResult> OnGetAsync(CancellationToken cancel)
    {
        if (await WhyNotAsync(cancel) is { } refused)
            return refused;
        var present = await timers.ItemAsync(Topic, cancel);
        Locking = TimerInput.Of(present.LockAt);
        Unpinning = TimerInput.Of(present.UnpinAt);
        Days = $"{present.LockDaysAfterAnswer}";
        return Page();
    }

    public async Task<IActionResult> OnPostAsync(
        string? lockAt,
        int? lockOffset,
        string? unpinAt,
        int? unpinOffset,
        CancellationToken cancel
    )
    {
        if (await WhyNotAsync(cancel) is { } refused)
            return refused;
        Locking = new(lockAt, lockOffset);
        Unpinning = new(unpinAt, unpinOffset);
        return Locking.IsValid && Unpinning.IsValid
            ? Written($"/t/{Topic.Id}/settings", await writer.SetAsync(User, Topic, new(Locking.Time, Unpinning.Time, DayCount), cancel))
            : Refused(Refusal.Invalid("", T["Timers.TimeInvalid"]));
    }

    public async Task<IActionResult> OnPostChannelAsync(CancellationToken cancel) =>
        await channels.FindAsync(Route("id"), User, cancel) is { } channel
            ? WrittenOrErrorPage($"/c/{channel.Slug}/settings", await writer.SetAsync(User, channel, DayCount))
            : NotFound();

    private async Task<IActionResult?> WhyNotAsync(CancellationToken cancel)
    {
        if (!Guid.TryParse(Route("id"), out var id) || await topics.FindAsync(id, User, cancel) is not { } topic)
            return NotFound();
        Topic = topic;
        return TopicEditing.MayChange(topic, User) ? null : Refused(T["OnlyModeratorsChangeTopics"]);
    }
}
