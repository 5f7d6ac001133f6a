using System.Text.Json;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Moderation;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.ModelBinding;

namespace Connect.BoardWeb.Pages.Operations;

/// <summary>A page whose rows send some settings of the board each. A field that is not sent keeps its value. The fields about new people
/// are here, because <c>/settings</c> accepts them too.</summary>
public abstract class SettingsPage : BoardPage
{
    /// <summary>The numbers of <see cref="NewMemberSettings"/>.</summary>
    private static readonly string[] Numbers = ["Days", "Posts", "PostsPerHour", "Links", "Mentions", "Wait"];

    [BindProperty]
    public SignUpPolicy? SignUp { get; set; }

    /// <summary>The stored settings.</summary>
    public BoardSettings Current { get; private set; } = BoardSettings.Default;

    /// <summary>The stored settings with the fields of this class that were sent.</summary>
    public BoardSettings Wanted { get; private set; } = BoardSettings.Default;

    /// <summary>The limits for new members, with those that were sent.</summary>
    public NewMemberSettings NewMembers { get; private set; } = new();

    public bool HasError(string name) => ModelState.GetFieldValidationState(name) == ModelValidationState.Invalid;

    public string? ErrorOf(string name) => ModelState[name]?.Errors.FirstOrDefault()?.ErrorMessage;

    /// <summary>Reads the settings, and adds the errors of the sent fields to the form.</summary>
    protected async Task ReadSettingsAsync(CancellationToken cancel)
    {
        var settings = HttpContext.RequestServices.GetRequiredService<BoardSettingsReader>();
        await settings.ReadAsync(cancel);
        Current = settings.Current;
        var before = JsonSerializer.Serialize(HttpContext.RequestServices.GetRequiredService<NewMembers>().Limits);
        NewMembers = JsonSerializer.Deserialize<NewMemberSettings>(before)!;
        if (Request.HasFormContentType)
        {
            // Browsers do not send a box that is not checked.
            if (Numbers.All(number => Sent($"{nameof(NewMembers)}.{number}") is not null))
                NewMembers.Files = false;
            await TryUpdateModelAsync(NewMembers, nameof(NewMembers));
        }
        if (HasError(nameof(NewMembers)) || NewMembers.Faults().Any())
            AddError(nameof(NewMembers), T["NewMembersFault"]);
        var entry = Current.Entry.With(
            null,
            Sent(nameof(EntrySettings.Contact)),
            Sent(nameof(EntrySettings.SignUpQuestion)),
            Sent(nameof(EntrySettings.SignUpAnswers))
        );
        // An error in the stored settings, as a partition can leave it, must not stop the other rows.
        foreach (var (name, message) in entry.Faults().Except(Current.Entry.Faults()))
            AddError(name, message);
        // Limits that were not changed stay in the settings of each node.
        var limits = JsonSerializer.Serialize(NewMembers);
        Wanted = Current with
        {
            SignUp = SignUp ?? Current.SignUp,
            NewMembers = limits == before ? Current.NewMembers : limits,
            Entry = entry,
        };
    }

    /// <summary>The decisions that lead to these settings, without those on <see cref="BoardSettings.Entry"/>.</summary>
    protected IEnumerable<Change> ChangesTo(BoardSettings wanted) =>
        wanted.Values.Except(Current.Values).Select(v => new Change(BoardSettings.Subject, v.Property, v.Value));

    /// <summary>The text of a field; null if the form does not have it. A bound property is also null for an empty one.</summary>
    protected string? Sent(string name) => Request.HasFormContentType ? Request.Form[name].FirstOrDefault() : null;
}
