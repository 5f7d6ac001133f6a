using Connect.Backup.Format;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Tests.Backup;

[Trait("Run", "slow")]
public sealed class RetypedPassphraseTests
{
    private const string Printed = "abcd-efgh-jkmn-pqrs-tvwx-yz23-4567";

    [Theory]
    [InlineData("Abcd efgh jkmn pqrs tvwx yz23 4567 ")]
    [InlineData("ABCDEFGHJKMNPQRSTVWXYZ234567")]
    [InlineData("abcd – efgh – jkmn – pqrs – tvwx – yz23 –\u00a04567.")]
    public void A_retyped_passphrase_opens_a_backup_and_the_sheet_opens_the_next_one(string typed)
    {
        var retyped = Of(typed);
        Assert.Equal(Printed, BackupSettings.AsPrinted(typed));
        AssertOpens(Of(Printed), retyped);

        Assert.Equal(Printed, retyped.Text);
        AssertOpens(retyped, Of(Printed));
    }

    [Fact]
    public void An_own_passphrase_that_looks_like_a_generated_one_stays_as_it_is()
    {
        var own = Of(Printed.ToUpperInvariant());
        AssertOpens(own, own);
        Assert.Equal(Printed.ToUpperInvariant(), own.Text);
        Assert.Throws<InvalidDataException>(() => AssertOpens(Of("correct horse battery"), Of("Correct horse battery")));
    }

    private static Passphrase Of(string text) => new(text) { WorkFactor = 10 };

    private static void AssertOpens(Passphrase writer, Passphrase reader)
    {
        using var file = new MemoryStream();
        var key = AgeHeader.Write(file, writer);
        file.Position = 0;
        Assert.Equal(key, AgeHeader.Read(file, reader));
    }
}
