using System.Text;

namespace Connect.Node.Tables;

/// <summary>Folds the names of accounts and groups. Names that look the same in two alphabets have the same key.</summary>
public static class NameKeys
{
    private const string Greek = "αβεικμνορτυχγ",
        AsGreek = "abeikmvoptuxy";
    private const string Cyrillic = "авсенһіјкмоԛрѕтухԝь",
        AsCyrillic = "abcehhijkmoqpstyxwb";

    /// <summary>Follows a name after a tilde, if somebody else has the same name.</summary>
    public static string SuffixOf(Guid id) => id.ToString("N")[^4..];

    /// <summary>Names with equal keys are the same name.</summary>
    public static string Of(string name)
    {
        var key = new StringBuilder();
        foreach (var c in name.ToLowerInvariant())
        {
            if (c is ' ' or '_' or '.' or 'ー')
                key.Append('-');
            else if (Greek.IndexOf(c) is >= 0 and var g)
                key.Append(AsGreek[g]);
            else if (Cyrillic.IndexOf(c) is >= 0 and var k)
                key.Append(AsCyrillic[k]);
            else
                key.Append(c);
        }
        return key.ToString();
    }
}
