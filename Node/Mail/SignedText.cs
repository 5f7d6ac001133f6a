namespace Connect.Node.Mail;

/// <summary>A signature is known only at the end of a text, so it must be looked for again after a cut.</summary>
public static class SignedText
{
    public static (string Own, string Signature) Split(string text)
    {
        var (own, signature) = Signature.Split(ReplyLine.In(text), new HashSet<string>());
        return (Joined(own), Joined(signature));

        static string Joined(List<ReplyLine> lines) => string.Join('\n', lines.Select(line => line.Source)).TrimEnd();
    }
}
