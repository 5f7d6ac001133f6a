using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>A page whose rows share one handler. The form of a row changes only the fields that it has.</summary>
public abstract class RowFormPage : BoardPage
{
    /// <summary>The id of the form that was sent.</summary>
    [BindProperty]
    public string? Part { get; set; }

    /// <summary>True if the page is shown again because the form of this row was refused.</summary>
    public bool IsOpen(string part) => HttpMethods.IsPost(Request.Method) && !Request.Query.ContainsKey("handler") && Part == part;

    protected bool Has(string field) => Request.HasFormContentType && Request.Form.ContainsKey(field);
}
