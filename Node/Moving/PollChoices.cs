using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace Connect.Node.Moving;

/// <summary>The ids of the choices of an imported poll, as docs/use/polls.md describes them.</summary>
public static class PollChoices
{
    public static string IdOf(bool isMultiple, string question, string choice) =>
        Convert.ToHexStringLower(
            SHA256.HashData(Encoding.UTF8.GetBytes($"{(isMultiple ? "several" : "one")}\n{question}\n{choice}")),
            0,
            16
        );

    /// <param name="wording">An object of the type <c>poll</c>; null for none.</param>
    public static List<string> IdsIn(JsonObject? wording) =>
        [
            .. ((string?)wording?["choices"] ?? "")
                .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
                .Select(choice => IdOf((bool?)wording?["multiple"] == true, (string?)wording?["question"] ?? "", choice)),
        ];
}
