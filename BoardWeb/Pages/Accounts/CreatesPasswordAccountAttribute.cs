using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.Filters;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>Closes a page while the board requires a provider. Guests get the sign-in page, whose buttons also create accounts.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class CreatesPasswordAccountAttribute : Attribute, IAuthorizationFilter
{
    public void OnAuthorization(AuthorizationFilterContext context)
    {
        var http = context.HttpContext;
        if (!http.RequestServices.GetRequiredService<BoardSettings>().Providers.IsOn)
            return;
        http.Items[ErrorResponses.ReasonKey] = T["Ours.OnlyProvider"];
        context.Result =
            HttpMethods.IsGet(http.Request.Method) && Identity.AccountOf(http.User) is null
                ? new LocalRedirectResult($"/signin{QueryString.Create(http.Request.Query)}")
                : new StatusCodeResult(StatusCodes.Status403Forbidden);
    }
}
