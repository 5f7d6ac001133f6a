namespace Connect.BoardWeb.Features;

/// <summary>The only place that names all features. Their parts appear on pages in this order.</summary>
internal static class FeatureList
{
    public static readonly IReadOnlyList<Feature> All =
    [
        new Previews.PreviewsFeature(),
        new Robots.RobotsFeature(),
        new Polls.PollsFeature(),
        new Events.EventsFeature(),
        new Answers.AnswersFeature(),
        new Ideas.IdeasFeature(),
        new SharedPosts.SharedPostsFeature(),
        new Tasks.TasksFeature(),
        new Reactions.ReactionsFeature(),
        new Drafts.DraftsFeature(),
        new StaffNotes.StaffNotesFeature(),
        new SavedReplies.SavedRepliesFeature(),
        new Duplicates.DuplicatesFeature(),
        new Bookmarks.BookmarksFeature(),
        new Help.HelpFeature(),
        new Drawings.DrawingsFeature(),
        new Documents.DocumentsFeature(),
        new Documents.ConditionalWritesFeature(),
        new Galleries.GalleriesFeature(),
        new Rides.RidesFeature(),
        new Views.ViewsFeature(),
        new Groups.GroupsFeature(),
        new Tags.TagsFeature(),
        new SlowMode.SlowModeFeature(),
        new Timers.TimersFeature(),
        new Profiles.ProfilesFeature(),
        new Removals.RemovalsFeature(),
        new Rewind.RewindFeature(),
        new Blocks.BlocksFeature(),
        new Push.PushFeature(),
        new OldAddresses.OldAddressesFeature(),
        new Merging.MergingFeature(),
        new Closing.ClosingFeature(),
    ];
}
