using System.Security.Cryptography;
using System.Xml;
using System.Xml.Linq;

namespace Connect.Node.Security;

/// <summary>The rows that replace a key for cookies and forms. They have the XML format of ASP.NET's Data Protection, with the secret
/// sealed by a cluster key (<see cref="ClusterSeal"/>).</summary>
public static class CookieKey
{
    private const string RevocationElement = "revocation";

    /// <summary>The lifetime that a key names. Boards ignore it, because no node creates a new key by itself.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromDays(3650);

    /// <summary>Keys are valid since yesterday, so that nodes whose clocks are behind can use them too.</summary>
    public static readonly TimeSpan ValidBefore = TimeSpan.FromDays(1);

    /// <summary>A key with a new identity and a new secret, for the same algorithms.</summary>
    /// <param name="key">An existing key.</param>
    /// <param name="cluster">The cluster key that seals both.</param>
    /// <param name="now">When it is created. The newest key encrypts.</param>
    /// <returns>Null if the key cannot be opened, or is none.</returns>
    public static XElement? Successor(XElement key, ClusterKey cluster, DateTimeOffset now)
    {
        var copy = new XElement(key);
        if (copy.Name != "key" || copy.Descendants(ClusterSeal.Element).ToList() is not [var box])
            return null;
        if (ClusterSeal.TryOpen([cluster], box) is not { } secret || secret.Descendants("value").ToList() is not [var value])
            return null;
        value.Value = Convert.ToBase64String(RandomNumberGenerator.GetBytes(Convert.FromBase64String(value.Value).Length));
        box.Value = ClusterSeal.Seal(cluster, secret).Value;
        copy.SetAttributeValue("id", Guid.NewGuid());
        copy.SetElementValue("creationDate", now);
        copy.SetElementValue("activationDate", now - ValidBefore);
        copy.SetElementValue("expirationDate", now + Lifetime);
        return copy;
    }

    /// <summary>Says that a key is no longer accepted.</summary>
    public static XElement Revocation(Guid key, DateTimeOffset now, string reason) =>
        new(
            RevocationElement,
            new XAttribute("version", 1),
            new XElement("revocationDate", now),
            new XElement("key", new XAttribute("id", key)),
            new XElement("reason", reason)
        );

    /// <summary>The key that is no longer accepted because of this element; null if it is no <see cref="Revocation"/>.</summary>
    public static Guid? Revoked(XElement element) =>
        element.Name == RevocationElement && Guid.TryParse((string?)element.Element("key")?.Attribute("id"), out var id) ? id : null;

    /// <summary>The XML of a row; null if it is not well-formed.</summary>
    public static XElement? Parse(string xml)
    {
        try
        {
            return XElement.Parse(xml);
        }
        catch (XmlException)
        {
            return null;
        }
    }
}
