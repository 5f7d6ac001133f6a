using Connect.BoardWeb.Tests.Histories.Model;

namespace Connect.BoardWeb.Tests.Histories.Actions;

/// <summary>Indexes on the fields of documents.</summary>
internal static class IndexActions
{
    [Action(1, After = nameof(ApplicationActions.ChangeCollection))]
    public static async Task TryIndex(Scene s)
    {
        var name = s.AnyItem("collection").Id;
        var field = s.OneOf("text", "car.seats");
        await s.SendAsync(s.Administrator, $"PUT /api/v1/collections/{name}/indexes/{field}");
        await s.SendAsync(s.Administrator, $"DELETE /api/v1/collections/{name}/indexes/{field}");
    }
}
