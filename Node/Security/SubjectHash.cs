using System.Security.Cryptography;
using System.Text;

namespace Connect.Node.Security;

/// <summary>What the board stores of a person's id at a sign-in provider.</summary>
public static class SubjectHash
{
    public static byte[] Of(string issuer, string subject) => SHA256.HashData(Encoding.UTF8.GetBytes($"{issuer}\n{subject}"));
}
