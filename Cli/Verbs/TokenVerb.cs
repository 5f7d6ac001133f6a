using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using Connect.Cli.Output;
using Connect.Cli.Targets;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Security;

namespace Connect.Cli.Verbs;

/// <summary><c>token create</c>: creates a token for the board's API.</summary>
internal static class TokenVerb
{
    public static Command Create()
    {
        var account = new Option<string>("--account")
        {
            Description = "Account that the token belongs to",
            Required = true,
            HelpName = "NAME",
        };
        var label = new Option<string>("--label")
        {
            Description = "What the token is for",
            DefaultValueFactory = _ => "created with connect token create",
            HelpName = "TEXT",
        };
        var administrator = new Option<bool>("--administrator")
        {
            Description = "Create the account as an administrator, or give the first administrator its rights back",
        };
        var create = new Command("create", "Create a token for the board's API. It is shown only once.") { account, label, administrator };
        var options = RingTargetOptions.AddTo(create);
        var board = BoardTargetOptions.AddTo(create, options);
        Examples.Add(
            create,
            ("./connect token create --account alice --label 'backup script'", "create and print a token"),
            ("./connect token create --account administrator", "replace a lost token, on any node")
        );
        create.SetAction(
            async (parse, cancel) =>
            {
                if (parse.GetValue(administrator) && board.NamesFile(parse))
                    throw new UsageException("--administrator uses the cluster key. Leave out --token-file.");
                var wanted = new OperatorProof(
                    parse.GetValue(account),
                    parse.GetValue(label),
                    parse.GetValue(administrator),
                    OperatorName.OfThisProcess,
                    At: 0
                );
                var answer = await WithTokenAsync(parse, board, wanted, cancel)
                    ?? await WithKeyAsync(options.Connect(parse).KeyFile, await board.UrlAsync(parse, cancel), wanted, cancel);
                if (options.Json(parse))
                    Answer.Write(parse, options, answer);
                else
                    parse.InvocationConfiguration.Output.WriteLine((string?)answer["token"]);
                return ExitCodes.Done;
            }
        );
        return new Command("token", "Manage tokens for the board's API.") { create };
    }

    /// <summary>Null if the cluster key is needed: the usual file is missing, or its token no longer administers.</summary>
    private static async Task<JsonNode?> WithTokenAsync(
        ParseResult parse,
        BoardTargetOptions board,
        OperatorProof wanted,
        CancellationToken cancel
    )
    {
        if (wanted.Administrator || !(board.NamesFile(parse) || File.Exists(board.FileOf(parse))))
            return null;
        var (url, admin) = await board.ReadAsync(parse, cancel);
        try
        {
            var body = new JsonObject { ["account"] = wanted.Account, ["label"] = wanted.Label };
            return await new DaemonClient(url, admin) { IsBoard = true }.PostAsync("/api/v1/tokens", body, cancel);
        }
        catch (DaemonRefusedException e) when (e.Status is 401 or 403 && !board.NamesFile(parse))
        {
            return null;
        }
    }

    private static async Task<JsonNode> WithKeyAsync(string keyFile, string url, OperatorProof wanted, CancellationToken cancel)
    {
        var proof = (wanted with { At = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() }).SignedWith(ClusterKeys.Load(keyFile));
        var body = JsonSerializer.SerializeToNode(proof, JsonSerializerOptions.Web)!;
        return await new DaemonClient(url, token: null) { IsBoard = true }.PostAsync(OperatorProof.Route, body, cancel);
    }
}
