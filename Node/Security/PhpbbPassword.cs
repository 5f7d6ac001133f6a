using System.Text;

namespace Connect.Node.Security;

/// <summary>Checks passwords as phpBB does, which changes what was typed before it computes a hash.</summary>
internal static class PhpbbPassword
{
    /// <summary>Marks a hash that phpBB took over from another program, mostly from its version 2.</summary>
    private const string Converted = "$CP$";

    /// <summary>For each accent: letters, and the same letters with it. <see cref="string.Normalize()"/> does nothing without the ICU
    /// library, so this is Unicode's form C for the alphabets of Europe.</summary>
    private static readonly Dictionary<char, (string Plain, string Accented)> Accents = new()
    {
        ['\u0300'] = ("AEIOUaeiouЕИеи", "ÀÈÌÒÙàèìòùЀЍѐѝ"),
        ['\u0301'] = (
            // The acute accent is also that of Greek and Macedonian.
            "AEIOUYaeiouyCcLlNnRrSsZzΑΕΗΙΟΥΩϊαεηιϋουωГКгк",
            "ÁÉÍÓÚÝáéíóúýĆćĹĺŃńŔŕŚśŹźΆΈΉΊΌΎΏΐάέήίΰόύώЃЌѓќ"
        ),
        ['\u0302'] = ("AEIOUaeiouCcGgHhJjSsWwYy", "ÂÊÎÔÛâêîôûĈĉĜĝĤĥĴĵŜŝŴŵŶŷ"),
        ['\u0303'] = ("ANOanoIiUu", "ÃÑÕãñõĨĩŨũ"),
        ['\u0304'] = ("AaEeIiOoUu", "ĀāĒēĪīŌōŪū"),
        ['\u0306'] = ("AaEeGgIiOoUuУИиу", "ĂăĔĕĞğĬĭŎŏŬŭЎЙйў"),
        ['\u0307'] = ("CcEeGgIZz", "ĊċĖėĠġİŻż"),
        ['\u0308'] = ("AEIOUaeiouyYΙΥιυЕІеі", "ÄËÏÖÜäëïöüÿŸΪΫϊϋЁЇёї"),
        ['\u030A'] = ("AaUu", "ÅåŮů"),
        ['\u030B'] = ("OoUu", "ŐőŰű"),
        ['\u030C'] = ("CcDdEeLlNnRrSsTtZz", "ČčĎďĚěĽľŇňŘřŠšŤťŽž"),
        ['\u0326'] = ("SsTt", "ȘșȚț"),
        ['\u0327'] = ("CcGgKkLlNnRrSsTt", "ÇçĢģĶķĻļŅņŖŗŞşŢţ"),
        ['\u0328'] = ("AaEeIiUu", "ĄąĘęĮįŲų"),
    };

    /// <inheritdoc cref="HashForms"/>
    public static Predicate<string>? CheckOf(string stored)
    {
        var hash = Unmarked(stored);
        if ((HashForms.Argon2(hash) ?? HashForms.Bcrypt(hash)) is { } modern)
            return typed => modern(Prepared(typed));
        // Combining a hash removes the mark, so each of these can come from version 2.
        if ((HashForms.Phpass(hash) ?? HashForms.PhpassInBcrypt(hash)) is { } salted)
            return typed => salted(Prepared(typed)) || salted(HashForms.Md5Of(WithSlashes(typed)));
        return HashForms.Unsalted(hash) is { } plain ? typed => plain(Prepared(typed)) || plain(WithSlashes(typed)) : null;
    }

    public static bool IsUnsalted(string stored) => HashForms.Unsalted(Unmarked(stored)) is not null;

    /// <summary>Without the white space of PHP at its ends.</summary>
    public static string Trimmed(string typed) => typed.Trim(' ', '\t', '\n', '\r', '\0', '\v');

    private static string Unmarked(string stored) =>
        stored.StartsWith(Converted, StringComparison.Ordinal) ? stored[Converted.Length..] : stored;

    private static string Prepared(string typed)
    {
        var text = new StringBuilder();
        foreach (var c in Trimmed(typed))
            if (text.Length > 0 && Accents.TryGetValue(c, out var letters) && letters.Plain.AsSpan().IndexOf(text[^1]) is >= 0 and var at)
                text[^1] = letters.Accented[at];
            else
                text.Append(c);
        return text.Replace("&", "&amp;").Replace("<", "&lt;").Replace(">", "&gt;").Replace("\"", "&quot;").ToString();
    }

    /// <summary>As version 2 prepared a password.</summary>
    private static string WithSlashes(string typed) =>
        new StringBuilder(typed).Replace("\\", "\\\\").Replace("'", "\\'").Replace("\"", "\\\"").ToString();
}
