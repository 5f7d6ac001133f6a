using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;

namespace Connect.BoardWeb.Accounts.External;

/// <summary>
/// Checks the issuer of an ID token. It must be the one in the site's configuration. For the authorities <c>common</c> and
/// <c>organizations</c> of Microsoft Entra, that is a template for the issuers of all tenants.
/// </summary>
internal static class TokenIssuer
{
    private const string Placeholder = "{tenantid}";

    /// <summary>Runs after the signature was verified.</summary>
    /// <exception cref="SecurityTokenInvalidIssuerException">The site does not speak for this issuer.</exception>
    public static string Validate(string issuer, SecurityToken token, BaseConfiguration? configuration) =>
        configuration is OpenIdConnectConfiguration { Issuer: { } announced } site
        && (announced.Contains(Placeholder, StringComparison.Ordinal) ? IsOfTenant(issuer, token, site) : issuer == announced)
            ? issuer
            : throw new SecurityTokenInvalidIssuerException("The token has another issuer than the site.") { InvalidIssuer = issuer };

    /// <summary>The issuer must be that of the token's tenant. A key that names an issuer signs only for that one.</summary>
    private static bool IsOfTenant(string issuer, SecurityToken token, OpenIdConnectConfiguration site)
    {
        if (
            token is not JsonWebToken jwt
            || !jwt.TryGetPayloadValue<string>("tid", out var tenant)
            || !Guid.TryParseExact(tenant, "D", out _)
        )
            return false;
        return Matches(site.Issuer)
            && site.JsonWebKeySet.Keys.Any(key =>
                key.Kid == jwt.SigningKey?.KeyId && (!key.AdditionalData.TryGetValue("issuer", out var own) || Matches($"{own}"))
            );

        bool Matches(string template) => template.Replace(Placeholder, tenant, StringComparison.Ordinal) == issuer;
    }
}
