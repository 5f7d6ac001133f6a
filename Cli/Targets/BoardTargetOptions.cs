using System.CommandLine;
using System.Text.Json.Nodes;
using Connect.Cli.Output;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.Cli.Targets;

/// <summary>The options that select a board and the token for it.</summary>
internal sealed class BoardTargetOptions
{
    private readonly Option<string?> _tokenFile = new("--token-file")
    {
        Description = "File with an administrator's token (default: DIR/token)",
        HelpName = "FILE",
    };
    private readonly Option<string?> _board = new("--board")
    {
        Description = "The board's address (default: the ring's)",
        HelpName = "URL",
    };
    private readonly RingTargetOptions _ring;

    private BoardTargetOptions(RingTargetOptions ring) => _ring = ring;

    public static BoardTargetOptions AddTo(Command command, RingTargetOptions ring)
    {
        var options = new BoardTargetOptions(ring);
        command.Options.Add(options._tokenFile);
        command.Options.Add(options._board);
        return options;
    }

    /// <summary>Returns the URL of the board and the token.</summary>
    /// <exception cref="UsageException">An option is missing.</exception>
    public async Task<(string Url, string Token)> ReadAsync(ParseResult parse, CancellationToken cancel)
    {
        var file = FileOf(parse) ?? throw NoToken("");
        var url = await UrlAsync(parse, cancel);
        return File.Exists(file) ? (url, SecretFile.Read(file).Trim()) : throw NoToken($"Secret file {file} not found. ");

        static UsageException NoToken(string cause) =>
            new(
                $"{cause}An administrator's token is needed. Name the file that contains it with --token-file FILE. "
                    + $"The first machine of a ring has one in {Installation.TokenFile}. "
                    + "On any node, connect token create --account administrator prints a new one."
            );
    }

    public bool NamesFile(ParseResult parse) => parse.GetValue(_tokenFile) is not null;

    /// <summary>The file that should have the token; null if none is known.</summary>
    public string? FileOf(ParseResult parse) =>
        parse.GetValue(_tokenFile)
        ?? (_ring.NamesThisMachine(parse) && File.Exists(Installation.TokenFile) ? Installation.TokenFile : null)
        ?? (_ring.NamesDaemon(parse) ? null : RingTargetOptions.Folder(_ring.Data(parse)).TokenFile);

    public async Task<string> UrlAsync(ParseResult parse, CancellationToken cancel)
    {
        var url = parse.GetValue(_board);
        if (url is not null && !(Uri.TryCreate(url, UriKind.Absolute, out var uri) && uri.Scheme is "http" or "https"))
            throw new UsageException($"--board must be an address like http://127.0.0.1:8080, not '{url}'.");
        if (url is null && _ring.NamesThisMachine(parse))
            url = InstalledNode.Settings().LocalBoardUrl;
        if (url is null)
        {
            var ring = _ring.Connect(parse);
            url = ring.Ring?.BoardUrl ?? (await ring.StatusAsync(cancel)).Value.Board;
        }
        return url;
    }
}
