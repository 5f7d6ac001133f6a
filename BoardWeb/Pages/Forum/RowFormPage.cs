using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>A page whose rows share one handler. The form of a row changes only the fields that it has. A form without
/// <see cref="Part"/> is the whole form of earlier releases, in which a missing checkbox is off.</summary>
public abstract class RowFormPage : BoardPage
{
    /// <summary>The id of the form that was sent.</summary>
    [BindProperty]
    public string? Part { get; set; }

    /// <summary>True if the page is shown again because the form of this row was refused.</summary>
    public bool IsOpen(string part) =>
        HttpMethods.IsPost(Request.Method) && !Request.Query.ContainsKey("handler") && (Part ?? part) == part;

    /// <summary>True if the form says something about this field.</summary>
    protected bool Sets(string field) => Part is null || Has(field);

    protected bool Has(string field) => Request.HasFormContentType && Request.Form.ContainsKey(field);
}
