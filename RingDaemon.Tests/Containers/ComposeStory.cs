using Connect.Node.Security;
using Connect.RingDaemon.Tests.Hosting;

namespace Connect.RingDaemon.Tests.Containers;

/// <summary>Docker's compose runs the compose files, with Podman as its engine.</summary>
[Trait("Run", "all")]
public sealed class ComposeStory(ITestOutputHelper output) : ContainerStory(output)
{
    private const string Passphrase = "correct-horse-battery$staple9";

    private NodeContainer[] _all = [];

    [Fact]
    public Task The_compose_files_grow_a_board_from_one_node_to_three() =>
        TellAsync(One_node_has_a_board, Three_nodes_have_that_board, They_meet_again_under_new_names);

    [Fact]
    public Task One_file_of_settings_gives_a_board_with_HTTPS_and_backups() =>
        TellAsync(A_certificate_authority_runs, The_example_gets_a_certificate, Its_backup_outlives_the_volume);

    private async Task One_node_has_a_board()
    {
        _all = [NewNode("node1-1"), NewNode("node2-1"), NewNode("node3-1")];
        await ComposeFileTests.CopyAsync(Folder.Path);
        var ports = _all.Select((node, i) => $"NODE{i + 1}_PORT=127.0.0.1:{node.Port}");
        await File.WriteAllLinesAsync(Folder.At(".env"), [$"CONNECT_IMAGE={Image}", .. ports]);
        await ComposeAsync("docker-compose up --detach");
        await _all[0].ReadyAsync();
        await Poster.StartTopicAsync(_all[0]);
    }

    /// <summary>The steps at the top of compose.three.yaml.</summary>
    private async Task Three_nodes_have_that_board()
    {
        await ComposeAsync(
            """
            mkdir -m 700 secrets && head -c 32 /dev/urandom | base64 >secrets/join && chmod 644 secrets/join
            echo COMPOSE_FILE=compose.three.yaml >>.env
            docker-compose up --detach
            """
        );
        await AllShareTheirPostsAsync();
    }

    /// <summary>Only the volumes keep their names.</summary>
    private async Task They_meet_again_under_new_names()
    {
        await ComposeAsync(
            """
            docker-compose down
            sed -i -E '/^volumes:/,$b; /volumes:|extends:/b; s/node([123])/host\1/g' compose.three.yaml
            docker-compose up --detach
            """
        );
        _all = [.. _all.Select((node, i) => NewNode($"host{i + 1}-1", node.Port))];
        await AllShareTheirPostsAsync();
    }

    private async Task AllShareTheirPostsAsync()
    {
        foreach (var node in _all)
            await node.ReadyAsync();
        foreach (var node in _all)
            await node.HealthyAsync(_all.Length);
        await Poster.DuringAsync(_all, () => Task.CompletedTask);
        Poster.NothingFailed();
        await Poster.AllPostsAreAtAsync(_all[2]);
    }

    private async Task A_certificate_authority_runs()
    {
        var issuer = new CertificateAuthority(Folder.Path, TimeProvider.System);
        issuer.Create("test");
        var (certificate, key) = issuer.Issue("pebble", ["pebble"], TimeSpan.FromDays(1));
        await Shell.RunAsync("install", "-m", "644", issuer.CertificateFile, Folder.At("issuer.crt"));
        await Shell.RunAsync("cp", $"{await Shell.RunAsync(Shell.InRepository("scripts/get-internet"))}/../usr/bin/pebble", Folder.Path);
        await File.WriteAllTextAsync(
            Folder.At("pebble.json"),
            $$"""{ "pebble": { "listenAddress": ":14000", "httpPort": 8880, "certificate": "{{certificate}}", "privateKey": "{{key}}" } }"""
        );
        string[] options = ["--name", NewNode("pebble").Name, "--network", Prefix, "--network-alias=pebble", "--env=PEBBLE_VA_NOSLEEP=1"];
        string[] pebble = ["localhost/debian", Folder.At("pebble"), "-config", Folder.At("pebble.json")];
        await Shell.RunAsync([Podman, "run", "--detach", .. options, "--volume", $"{Folder.Path}:{Folder.Path}:ro", .. pebble]);
    }

    private async Task The_example_gets_a_certificate()
    {
        _all = [NewNode("node1-1")];
        var plain = FreePorts.Next();
        await ComposeFileTests.CopyAsync(Folder.Path);
        await File.WriteAllTextAsync(
            Folder.At(".env"),
            $"""
            {await File.ReadAllTextAsync(Shell.InRepository("config/container/public.env"))}
            CONNECT_PUBLIC_URL=https://board.test
            CONNECT_BACKUP_FOLDER=./backups
            CONNECT_BACKUP_PASSPHRASE={Passphrase}
            NODE1_PORT=127.0.0.1:{_all[0].Port}
            NODE1_HTTP_PORT=127.0.0.1:{plain}
            CONNECT_IMAGE={Image}
            CONNECT_ACME_SERVER="https://pebble:14000/dir" # instead of Let's Encrypt
            LEGO_CA_CERTIFICATES=/issuer.crt
            """
        );
        await File.WriteAllTextAsync(
            Folder.At("compose.override.yaml"),
            $$"""
            services: { node1: { volumes: ["./issuer.crt:/issuer.crt:ro"], networks: { default: { aliases: [board.test] } } } }
            networks: { default: { name: {{Prefix}}, external: true } }
            """
        );
        await ComposeAsync("install -d -o 10001 -m 700 backups; docker-compose up --detach");
        await HasCertificateAsync();
        Assert.Equal("https://board.test/", await CurlAsync("--write-out", "%{redirect_url}", $"http://127.0.0.1:{plain}/"));
    }

    private async Task Its_backup_outlives_the_volume()
    {
        var topics = $"https://127.0.0.1:{_all[0].Port}/api/v1/channels/general/topics";
        var token = await _all[0].TokenAsync();
        await CurlAsync("--oauth2-bearer", token, "--json", """{"title":"Before the loss","body":"This must stay."}""", topics);
        await ComposeAsync(
            $"""
            docker-compose exec -T node1 connect backup
            docker-compose exec -T -e CONNECT_BACKUP_PASSPHRASE={Passphrase.Split('$')[0]} node1 \
              connect restore /backups --verify-only 2>&1 | grep 'passphrase is wrong'
            docker-compose down --volumes
            docker-compose run --rm -T node1 restore /backups
            docker-compose up --detach
            """
        );
        await HasCertificateAsync();
        Assert.Contains("Before the loss", await CurlAsync("--oauth2-bearer", token, topics), StringComparison.Ordinal);
    }

    private async Task HasCertificateAsync()
    {
        await _all[0].ReadyAsync();
        string[] connect = ["openssl", "s_client", "-connect", $"127.0.0.1:{_all[0].Port}"];
        await Eventually.IsTrueAsync(
            async () => (await Shell.TryAsync(connect)).Output.Contains("Pebble Intermediate CA", StringComparison.Ordinal),
            pause: TimeSpan.FromSeconds(1)
        );
        await _all[0].HealthyAsync(nodes: 1);
    }

    private static Task<string> CurlAsync(params string[] arguments) =>
        Shell.RunAsync(["curl", "--silent", "--show-error", "--fail-with-body", "--insecure", "--noproxy", "*", .. arguments]);
}
