using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.Daemon;

public sealed class DamagedStateTests
{
    [Theory, InlineData(""), InlineData("\0\0\0\0"), InlineData("{\"identity\":{")]
    public void Disposable_files_are_set_aside_and_one_message_names_the_rest(string content)
    {
        using var state = new TemporaryFolder();
        string[] names = ["away.json", "log.json", "server.json", "table-ids.json"];
        foreach (var name in names)
            File.WriteAllText(state.At(name), content);
        File.WriteAllText(state.At("wishes.json"), """{"maintenance":true}""");

        var refusal = Assert.Throws<SettingsException>(() => DamagedState.Review(state.Path));
        Assert.EndsWith("rm log.json server.json)", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(
            ["away.json.damaged", "log.json", "server.json", "table-ids.json.damaged", "wishes.json"],
            Directory.GetFiles(state.Path).Select(Path.GetFileName).Order(StringComparer.Ordinal)
        );
    }

    [Fact]
    public void The_message_says_where_a_machine_gets_its_secrets_back()
    {
        using var state = new TemporaryFolder();
        File.WriteAllText(state.At("accounts.json"), "");
        File.WriteAllText(state.At("cluster.key"), "");
        var refusal = Assert.Throws<SettingsException>(() => DamagedState.Review(state.Path));
        Assert.Matches("connect invite.*rm accounts.json cluster.key", refusal.Message);
    }

    [Fact]
    public void Valid_json_of_another_form_is_damaged_too()
    {
        using var state = new TemporaryFolder();
        File.WriteAllText(state.At(RetentionWatch.File), "7");
        File.WriteAllText(state.At(RowLoss.File), "7");
        Assert.Null(new StateFile<Absence[]>(state.Path, RetentionWatch.File).Current);
        Assert.Throws<SettingsException>(() => new StateFile<RowLoss>(state.Path, RowLoss.File));
    }
}
