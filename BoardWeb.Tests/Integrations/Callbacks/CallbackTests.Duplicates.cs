using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Callbacks;

public sealed partial class CallbackTests
{
    [Fact]
    public async Task The_author_of_a_duplicate_gets_an_email_that_leads_to_their_topic()
    {
        var ann = await stage.PersonAsync();
        var original = await stage.CallAsync("POST channels/general/topics", new { title = "Original", body = "It fails" });
        var asked = await stage.CallAsync("POST channels/general/topics", new { title = "Again", body = "It fails here" }, ann);
        await stage.CallAsync($"PUT topics/{asked.GetProperty("id")}/duplicate", new { original = original.GetProperty("id") });
        var mail = await stage.ReceivedAsync(ann, "as a duplicate");
        Assert.Contains($"/t/{asked.GetProperty("id")}", mail.TextBody);
    }
}
