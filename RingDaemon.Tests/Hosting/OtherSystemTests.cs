using Connect.Cli.Local;
using Connect.RingDaemon.Tests.Containers;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.Hosting;

/// <summary>A clone on other systems than Debian 12. Scripts stand in for the programs of these systems.</summary>
[Trait("Run", "slow")]
public sealed class OtherSystemTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("Darwin", "connect", "up", "macOS")]
    [InlineData("MINGW64_NT-10.0", "connect", "status", "Windows")]
    [InlineData("Linux", "scripts/setup", "--run-time", "Ubuntu 22.04")]
    public async Task An_unsupported_system_gets_one_sentence_that_names_Docker(string kernel, string script, string verb, string name)
    {
        const string Script = """
            cd "$1"; mkdir bin scripts; cp "$0/connect" .; cp "$0/scripts/setup" "$0/scripts/dotnet-common.sh" scripts
            ln -s "$(command -v bash)" "$(command -v grep)" bin
            printf '#!/bin/sh\necho %s\n' "$2" >bin/uname
            printf '#!/bin/sh\n[ "$1" = policy ] || echo mariadb-server-core-10.6\n' >bin/apt-cache
            printf '#!/bin/sh\nexit 100\n' >bin/apt-get
            printf '#!/bin/sh\necho MariaDB\n' >bin/mysqld
            chmod +x bin/uname bin/apt-* bin/mysqld
            exec env -i HOME="$1" PATH="$1/bin" "./$3" "$4"
            """;
        var (code, _, errors) = await Shell.TryAsync("sh", "-ec", Script, Programs.Repository, _folder.Path, kernel, script, verb);
        Assert.Matches($@"\Asetup: .*{name}.* is not supported, .*docker compose up.*\n?\z", errors);
        Assert.Equal(1, code);
    }

    [Fact]
    public async Task Git_for_Windows_changes_no_line_end()
    {
        const string Script = """
            cd "$1"; git init --quiet; git config core.autocrlf true
            cp "$0/.gitattributes" "$0/connect" .
            stored=BoardWeb.Tests/Compatibility/new/export.jsonl; mkdir -p "${stored%/*}"; printf 'a\r\nb\n' | tee "$stored" >.git/stored
            git add .; rm connect "$stored"; git checkout --quiet -- .
            cmp connect "$0/connect"; cmp "$stored" .git/stored; git diff --name-only
            """;
        Assert.Equal("", await Shell.RunAsync("sh", "-ec", Script, Programs.Repository, _folder.Path));
    }
}
