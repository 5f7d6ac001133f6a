using System.Reflection;
using System.Text.Encodings.Web;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Languages;
using Connect.Node.Database;
using Connect.Node.Decisions;
using Xunit;

namespace Connect.BoardWeb.Tests.Data;

/// <summary>The declarations of the kinds of decisions. The stored strings are spelled out, because they must never change.</summary>
public sealed class DecisionKindTests
{
    private const string One = "01900000000070008000000000000001",
        Two = "01900000000070008000000000000002";

    [Theory]
    [InlineData("role", "administrator", "moderator", Effect.Restricts)]
    [InlineData("role", null, "moderator", Effect.Grants)]
    [InlineData("role", null, "member", Effect.None)]
    [InlineData("role", AccountKinds.Applicant, "reader", Effect.Grants)]
    [InlineData("banned", "2031-01-01T00:00:00Z", "2030-01-01T00:00:00Z", Effect.Grants)]
    [InlineData("read-only", null, "2030-01-01T00:00:00Z", Effect.Restricts)]
    [InlineData("timer-lock", null, "2030-01-01T00:00:00Z", Effect.Restricts)]
    [InlineData("timer-answer", "3", "0", Effect.Grants)]
    [InlineData("all-removed", Two, One, Effect.Grants)]
    [InlineData("reader-abc", "+" + One, "-" + One, Effect.Restricts)]
    [InlineData("writer-abc", null, "+" + One, Effect.Grants)]
    [InlineData("owner-abc", "+" + One, "-" + One, Effect.Restricts)]
    [InlineData("audience", "members", "people in " + One, Effect.Restricts)]
    [InlineData("audience", "members", "everybody in " + One, Effect.Both)]
    [InlineData("audience", "people in " + One, "people in " + Two, Effect.Both)]
    [InlineData("audience", "people in " + One, "people", Effect.Grants)]
    [InlineData("audience", "people in " + One, "moderators", Effect.Restricts)]
    [InlineData("topic-audience", "members", "of a later release", Effect.Restricts)]
    [InlineData("writers", null, "moderators", Effect.Restricts)]
    [InlineData("waits", "disputed", "rejected", Effect.Grants)]
    [InlineData("waits", "wait:new", "rejected", Effect.Restricts)]
    [InlineData("word", "refuse:tea", "wait:tea", Effect.Grants)]
    [InlineData("word", null, "wait:tea", Effect.Restricts)]
    [InlineData("group-joining", "open", "request", Effect.Restricts)]
    [InlineData("group-messages", null, "moderators", Effect.Restricts)]
    [InlineData("board-members-only", null, "1", Effect.Restricts)]
    [InlineData("board-sign-up", null, "Invitation", Effect.Restricts)]
    [InlineData("board-question-a", null, "required: Why?", Effect.Restricts)]
    [InlineData("board-page-abc", One + " Board footer a A b", Two + " Members footer a A b", Effect.Restricts)]
    [InlineData("slow-mode", "90", "600", Effect.Restricts)]
    [InlineData("board-new-members", """{"Days":1,"Links":2}""", """{"Days":3,"Links":0}""", Effect.Restricts)]
    [InlineData("title", "Tea", "Coffee", Effect.None)]
    public void The_way_back_has_the_opposite_effect(string property, string? before, string value, Effect effect)
    {
        Assert.Equal(effect, DecisionKinds.EffectOf(property, before, value));
        var back = DecisionKinds.EffectOf(property, value, before ?? DecisionKinds.ValuesOf(property).Initial(value));
        Assert.Equal(effect is Effect.None or Effect.Both ? effect : Effect.Both & ~effect, back);
    }

    [Theory]
    [InlineData("version", "-" + One, Effect.Restricts)]
    [InlineData("signed-out", "", Effect.Restricts)]
    [InlineData("erased", "post", Effect.Restricts | Effect.Erases)]
    [InlineData("reset", "", Effect.Grants)]
    [InlineData("board-of-later", "", Effect.Grants)]
    public void Some_decisions_count_whatever_came_before(string property, string value, Effect effect) =>
        Assert.Equal(effect, DecisionKinds.EffectOf(property, value, value));

    [Fact]
    public void Every_property_of_the_board_is_declared()
    {
        var constants = new[] { typeof(DecisionProperty), typeof(AccountProperty), typeof(GroupProperty), typeof(StaffProperty) }
            .SelectMany(type => type.GetFields(BindingFlags.Public | BindingFlags.Static))
            .Select(field => field.GetValue(null))
            .OfType<string>()
            .Where(text => text != Values.Yes && !text.Contains(' '));
        var settings = EntrySettings.Default.Values.Select(value => value.Property).Concat(FileChoices.Properties);
        Assert.All(constants.Concat(settings), property => Assert.NotNull(DecisionKinds.Of(property)));
    }

    [Fact]
    public void A_declaration_fits_the_schema() => Assert.All(DecisionKinds.All, kind =>
        {
            Assert.Matches("^[a-z-]{1,20}$", kind.Name);
            Assert.True(kind.Step == 0 || (kind.Step > BoardSchema.Floor && kind.Step <= BoardSchema.Steps.Count));
        });

    [Theory]
    [InlineData("role", "reader", One, "Log.Application")]
    [InlineData("role", "reader", Two, "Log.Role")]
    [InlineData("board-owner", "1", Two, "Log.Owner")]
    [InlineData("board-started", "1", Two, "Log.Started")]
    public void The_log_says_what_happened_and_not_how_it_is_stored(string property, string value, string author, string line) =>
        Assert.Equal(line, DecisionKinds.Of(property)!.Log(new(Guid.Parse(One), property, value, Guid.Parse(author)))?.Key);

    [Fact]
    public void No_stored_value_breaks_a_line_of_the_log_or_becomes_markup()
    {
        string[] values = ["", "1", "<i>", "{9}", "<i> <i>", "1 0 <i>", "<i> <i> <i> <i> <i>", "wait:word:<i>", "+" + One, "-" + One];
        foreach (var kind in DecisionKinds.All)
        foreach (var value in values)
        {
            using var html = new StringWriter();
            kind.Log(new(Guid.Empty, kind.Name, value, Guid.Empty))?.ToHtml("<i>").WriteTo(html, HtmlEncoder.Default);
            Assert.DoesNotMatch(@"<i>|Log\.|System\.|Line \{", html.ToString());
        }
    }
}
