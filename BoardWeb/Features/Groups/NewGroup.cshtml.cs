using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Pages;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Groups;

/// <summary>Creates a group.</summary>
[Needs(nameof(Right.ChangeGroup))]
public sealed class NewGroupModel(GroupWriter writer) : GroupFormPage
{
    public void OnGet() => Show(GroupWriter.Usual);

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        var (result, refusal) = await writer.SaveAsync(User, null, Entered, cancel);
        return result is null ? Refused(refusal!) : Written(Group.AddressOf(result.Ids[0]), result);
    }
}
