using System.Collections.Frozen;
using System.Text.RegularExpressions;

namespace Connect.BoardWeb.Moderation.Spam;

/// <summary>Finds the words that tell what a text is about, in a form that disguised spellings share.</summary>
internal static partial class TellingWords
{
    /// <summary>Only so many letters of a word count, so that its ending does not matter. Doubled ones count once.</summary>
    private const int StemLength = 5;

    /// <summary>Cyrillic and Greek letters and digits, and the Latin letters that they resemble.</summary>
    private const string Disguises = "аеорсухіјѕԁкмнтвαβεικνορτυχ013457l",
        Disguised = "aeopcyxijsdkmhtbabeikvoptuxoieasti";

    /// <summary>Grammar, greetings and thanks in the bundled languages.</summary>
    private static readonly FrozenSet<string> Common = Spell(
            """
            about advance after afternoon again agree all already also and another answer any anyone anything appreciate appreciated are
            awesome back because been before being best both but can cannot cheers community congratulations could dear did didn does doesn
            doing don done each else even evening ever every everybody everyone exactly excited explanation few fine first fixed folks for
            forum forward from get gets getting glad going good got great greetings guys had happy has have having hello help helped helpful
            her here hey him his hope how idea interesting into introduction isn issue its joined just kind know learn learning let like
            look looking looks lot make many may maybe meet might more morning most much must name need needed new nice not now off once one
            only other our out over perfect perfectly please post problem question quick really regards reply right same say see seems sent
            sharing she should since solved some something sorry still such sure take than thank thanks that the their them then there
            these they thing think this those thread through time too topic tried try trying two use used useful using very want was way
            welcome well were what when where which while who why will with without work worked working works would wrote yes yet you your
            aber alle als antwort auch auf aus bei bin bitte dank danke dann das dass dem den der des die diese dir ein eine einem einen
            einer euch freue funktioniert für geholfen grüße gut habe haben hallo hat hier hilfe ich ihr ist jetzt kann mich mir mit nach
            neu nicht noch nur oder schon sehr sich sie sind super und uns viele vielen von war wenn wie wir wird zum zur zusammen
            aquí ayuda bien como con del esta este esto funciona gracias hola las los más muchas mucho muy nuevo para pero por que
            respuesta saludos soy también todo todos una
            aide aussi avec beaucoup bonjour cette dans est ici les mais merci nous nouveau par pas plus pour qui réponse salut sont suis
            sur tous tout très une votre vous
            ajuda bem com dos isso mas meu muito não novo obrigada obrigado olá pela pelo resposta sou também uma você
            """
        )
        .ToFrozenSet();

    public static IEnumerable<string> In(string text)
    {
        var before = "";
        foreach (var word in Spell(SpacedOut().Replace(text, found => string.Concat(found.Value.Where(char.IsLetter)))))
        {
            // In scripts without spaces, each letter comes alone, and two stand for a word. Hiragana mostly writes grammar.
            var isSign = word is [>= '\u0E00' and (< '\u3040' or > '\u309F')];
            if (isSign && before.Length > 0)
                yield return before + word;
            else if (word.Length >= (word[0] >= '\uAC00' ? 2 : 3) && !Common.Contains(word))
                yield return string.Concat(word.Where((letter, at) => at == 0 || letter != word[at - 1]).Take(StemLength));
            before = isSign ? word : "";
        }
    }

    private static IEnumerable<string> Spell(string text) =>
        from word in FoldedText.Of(text).Split(' ', StringSplitOptions.RemoveEmptyEntries)
        where !word.All(char.IsAsciiDigit)
        select string.Concat(word.Select(c => Disguises.IndexOf(c, StringComparison.Ordinal) is >= 0 and var at ? Disguised[at] : c));

    [GeneratedRegex(@"\b\p{L}([ .-])(?:\p{L}\1){2,30}\p{L}\b")]
    private static partial Regex SpacedOut();
}
