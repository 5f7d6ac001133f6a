using System.Net;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Stage;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

/// <summary>Where refusals appear in a browser without scripts. <c>ActingTests</c> goes through all forms.</summary>
[Trait("Run", "slow")]
public sealed class RefusedFormTests(MariaDbStage ring)
{
    [Fact]
    public async Task A_mistyped_name_stays_in_the_open_form_of_its_conversation()
    {
        using var ann = await TestAccount.NewAsync(ring, ring.A);
        using var ben = await TestAccount.NewAsync(ring, ring.A);
        var talk = await ann.CallAsync(
            "POST conversations",
            new
            {
                to = (string[])[ben.Name],
                title = "Hello",
                body = "For you",
            }
        );
        await ann.Browser.GoAsync($"/t/{talk["id"]}");

        var page = await ann.Browser.SendAsync("#add", ("to", "Nobdy Here"));

        Assert.Equal(HttpStatusCode.UnprocessableEntity, ann.Browser.Status);
        Assert.Equal("Nobdy Here", page.QuerySelector("details[open] #add-to")!.GetAttribute("value"));
        Assert.Contains("Nobdy Here", page.QuerySelector("#add + .fault")!.TextContent);
        Assert.Null(page.QuerySelector("#typed, [data-typed=yes]"));
    }

    [Fact]
    public async Task A_reply_to_a_locked_topic_stays_on_its_page_and_one_to_a_hidden_topic_looks_like_one_to_no_topic()
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var (topic, _) = await mona.TopicAsync("general", "Tea");
        var form = (AngleSharp.Html.Dom.IHtmlFormElement)(await sam.Browser.GoAsync($"/t/{topic}")).QuerySelector("#reply")!;
        (string, string)[] reply = [("Body", "About <b>Tea</b>"), ("Password", "not for pages")];
        await mona.CallAsync($"PATCH topics/{topic}", new { locked = true });

        var locked = await sam.Browser.SendFormAsync(form, reply);
        Assert.Equal(HttpStatusCode.Forbidden, sam.Browser.Status);
        Assert.StartsWith("Tea", locked.QuerySelector("h1")!.TextContent);
        Assert.Contains("locked", locked.QuerySelector("[role=alert]")!.TextContent);
        Assert.Equal("About <b>Tea</b>", locked.QuerySelector("#typed textarea")!.TextContent);

        await mona.CallAsync($"PATCH topics/{topic}", new { hidden = true });
        var hidden = (await sam.Browser.SendFormAsync(form, reply)).Source.Text;
        Assert.Equal(HttpStatusCode.NotFound, sam.Browser.Status);
        form.SetAttribute("action", "/t/01920000-0000-7000-8000-000000000000");
        Assert.Equal(hidden, (await sam.Browser.SendFormAsync(form, reply)).Source.Text);
        Assert.Contains("About &lt;b&gt;Tea", hidden);
        Assert.DoesNotContain("not for pages", hidden);
    }

    [Theory]
    [InlineData("/p/{post}", "#edit", "Body", "post was moved")]
    [InlineData("/p/{post}/report", "#report", "Reason", "post was moved")]
    [InlineData("/t/{topic}/settings", "#rename", "Title", "topic was merged")]
    public async Task A_form_after_a_merge_leads_to_the_new_place_only_if_its_sender_can_read_it(
        string address,
        string selector,
        string field,
        string reason
    )
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var (into, _) = await ada.TopicAsync("general", "Drinks");
        var (topic, own) = await sam.TopicAsync("general", "Cocoa");
        var post = selector == "#report" ? await ada.ReplyAsync(topic, "Too sweet") : own;
        var opened = await sam.Browser.GoAsync(address.Replace("{topic}", $"{topic}").Replace("{post}", $"{post}"));
        var form = (AngleSharp.Html.Dom.IHtmlFormElement)opened.QuerySelector(selector)!;
        var action = form.GetAttribute("action") ?? sam.Browser.Path;
        form.SetAttribute("action", action);
        await ada.CallAsync($"POST topics/{topic}/move", new { to = into });

        var moved = await sam.Browser.SendFormAsync(form, (field, "With cream"));
        Assert.Equal(HttpStatusCode.NotFound, sam.Browser.Status);
        Assert.Contains(reason, moved.QuerySelector(".reason")!.TextContent);
        Assert.Contains("With cream", moved.QuerySelector("#typed")!.InnerHtml);
        Assert.Contains("About Cocoa", (await sam.Browser.FollowAsync("#new-place")).QuerySelector("#posts")!.TextContent);
        Assert.StartsWith($"/t/{into}", sam.Browser.Path);

        await ada.CallAsync($"PATCH topics/{into}", new { audience = "moderators" });
        var closed = await sam.Browser.SendFormAsync(form, (field, "With cream"));
        Assert.Equal(HttpStatusCode.NotFound, sam.Browser.Status);
        Assert.Null(closed.QuerySelector("#new-place"));
        const string Nothing = "01920000-0000-7000-8000-000000000000";
        form.SetAttribute("action", action.Replace($"{topic}", Nothing).Replace($"{post}", Nothing));
        Assert.Equal(closed.Source.Text, (await sam.Browser.SendFormAsync(form, (field, "With cream"))).Source.Text);
    }

    [Theory, InlineData("finished"), InlineData("locked"), InlineData("archived")]
    public async Task A_refused_vote_names_its_cause_and_leads_back_to_its_page(string cause)
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var slug = await Features.IdeaTests.ChannelAsync(ada);
        var (topic, _) = await ada.TopicAsync(slug, "Lights");
        sam.Browser.SendsReferrer = true;
        await sam.Browser.GoAsync($"/c/{slug}");
        var list = sam.Browser.Path;
        await (
            cause switch
            {
                "finished" => ada.CallAsync($"PATCH topics/{topic}/idea", new { status = "done" }),
                "locked" => ada.CallAsync($"PATCH topics/{topic}", new { locked = true }),
                _ => ada.CallAsync($"PATCH channels/{slug}", new { archived = true }),
            }
        );

        var page = await sam.Browser.SendAsync($"#vote-{topic}");

        Assert.Equal(HttpStatusCode.Forbidden, sam.Browser.Status);
        Assert.Matches($"^This idea takes no votes, because (it|its channel) is {cause}.$", page.QuerySelector(".reason")!.TextContent);
        Assert.Equal(list, page.QuerySelector("#back")!.GetAttribute("href"));
    }

    [Fact]
    public async Task Only_those_who_can_restore_a_deleted_post_are_told_to_do_so()
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var (_, post) = await sam.TopicAsync("general", "Coffee");
        var edit = new { body = "With milk" };
        await mona.CallAsync($"DELETE posts/{post}");

        Assert.Contains("only moderators can restore it", await sam.RefusedAsync(403, $"PUT posts/{post}", edit));
        Assert.Contains("Restore it first", await mona.RefusedAsync(403, $"PUT posts/{post}", edit));
    }

    [Fact]
    public void Only_typed_words_are_shown_again()
    {
        using var services = new ServiceCollection().BuildServiceProvider();
        var context = new DefaultHttpContext { RequestServices = services };
        const string Sent = "Title=Tea&Password=secret&Code=123456&Remarks=autofilled&Rules=true";
        context.Request.Form = new FormCollection(QueryHelpers.ParseQuery(Sent));

        Assert.Equal(("Title", "Tea"), Assert.Single(RefusedForm.Of(context, []).Typed));
    }

    [Fact]
    public async Task A_form_that_is_too_large_to_be_read_says_where_its_text_is()
    {
        await using var services = new ServiceCollection().BuildServiceProvider();
        var context = new DefaultHttpContext { RequestServices = services, Request = { Method = HttpMethods.Post } };
        context.Items[ErrorResponses.ReasonKey] = "At most 100 MB.";
        var page = new ErrorModel(ring.A.Service<IWriteState>()) { PageContext = new() { HttpContext = context } };

        await page.OnPostAsync(StatusCodes.Status413PayloadTooLarge);

        Assert.Contains("too large", page.Heading);
        Assert.Contains("your text is still in the form", page.Advice);
        Assert.Equal("At most 100 MB.", page.Detail);
        Assert.Null(page.RefusalOfForm);
    }

    [Fact]
    public void A_commit_without_an_answer_is_never_called_unsaved()
    {
        var context = new DefaultHttpContext { Request = { Method = HttpMethods.Post } };
        context.Features.Set(new WriteProgress());
        context.Features.Set<IExceptionHandlerFeature>(new ExceptionHandlerFeature { Error = new OutcomeUnknownException("") });

        Assert.Equal(new("unknown", null), FailedWrites.Of(context));
    }
}
