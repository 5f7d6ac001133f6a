using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Daemon;

namespace Connect.RingDaemon.Api;

/// <summary>The services and calls for the settings of the ring, and for the certificate that is one of them.</summary>
internal static class SettingsEndpoints
{
    public static void AddRingSettings(this IServiceCollection services, NodeSettings settings)
    {
        services.AddSingleton<RingSettingsKeeper>().AddSingleton<RingSettingsCommands>().AddSingleton<INodeCheck, IgnoredSettingsCheck>();
        services.AddSingleton<RingSettingsExchange>().AddHostedService(p => p.GetRequiredService<RingSettingsExchange>());
        services.AddSingleton<BucketObjects>().AddSingleton<RingBucket>().AddSingleton<INodeCheck, BucketCheck>();
        services.AddSingleton<TakeoverCommands>();
        services.AddSingleton<BackupSupervisor>().AddHostedService(p => p.GetRequiredService<BackupSupervisor>());
        services.AddSingleton<CertificateRenewal>();
        if (!settings.LoadBalancer.PerNode)
            return;
        services.AddHostedService(p => p.GetRequiredService<CertificateRenewal>());
        services.AddSingleton<INodeCheck>(p => new BoardCertificateCheck(
            settings,
            () => p.GetRequiredService<CertificateRenewal>().State,
            settings.Clock
        ));
    }

    public static void MapSettings(this RouteGroupBuilder v1)
    {
        v1.MapGet("/settings", (RingSettingsCommands commands, CancellationToken cancel) => commands.ShowAsync(cancel));
        v1.MapPost("/settings", ChangeAsync);
        v1.MapPost("/settings/browser", ChangeForBrowserAsync);
        v1.MapPost("/settings/code", (RingSettingsCommands commands, CancellationToken cancel) => commands.NewCodeAsync(cancel));
        v1.MapGet("/settings/own", (RingSettingsExchange exchange) => exchange.Own);
        v1.MapPost("/settings/exchange", Exchange);
        v1.MapGet("/settings/files", (RingBucket bucket, CancellationToken cancel) => bucket.OfAllAsync(cancel));
        v1.MapGet("/settings/files/own", (RingBucket bucket, CancellationToken cancel) => bucket.OwnAsync(cancel));
        v1.MapPost("/settings/sheet", (RingSettingsCommands commands, SheetCheck check, CancellationToken cancel) =>
            commands.CheckSheetAsync(check, cancel)
        );
        v1.MapPost("/settings/try-backup", TryBackupAsync);
        v1.MapPost("/settings/try-bucket", TryBucketAsync);
        v1.MapPost("/settings/try-inbox", TryInboxAsync);
        v1.MapPost("/settings/try-mail", TryMailAsync);
    }

    public static void MapRingSettings(this WebApplication app)
    {
        var v1 = app.MapGroup("/v1");
        v1.MapSettings();
        v1.MapGet("/certificate", (CertificateRenewal renewal, TimeProvider time) =>
            renewal.State?.Report(time.GetUtcNow()) ?? new(null, false, null)
        );
        v1.MapGet("/certificate/challenges/{token}", (CertificateRenewal renewal, string token) =>
            renewal.Lego.AnswerTo(token) is { } text ? Results.Ok(new ChallengeAnswer(text)) : Results.NotFound()
        );
        // HAProxy passes this path from the public port.
        app.MapGet("/.well-known/acme-challenge/{token}", async (CertificateRenewal renewal, string token, CancellationToken cancel) =>
                await renewal.AnswerAsync(token, cancel) is { } text
                    ? Results.Text(text)
                    : Results.Text("No such challenge.", statusCode: 404)
            )
            .WithMetadata(AllowWithoutToken.Instance);
    }

    private static async Task<IResult> ChangeAsync(RingSettingsCommands commands, SettingsChange change, CancellationToken cancel)
    {
        try
        {
            var (report, (fault, cause)) = await commands.ChangeAsync(change, cancel);
            if (report is not null)
                return Results.Ok(report);
            var advice = cause == TrialCause.Recipient ? " Name another one with --test-to." : "";
            return Results.Problem(
                $"Nothing was changed. {fault}.{advice} To save the settings all the same, add --no-check.",
                statusCode: 409
            );
        }
        catch (SettingsException e)
        {
            return Results.Problem(e.Message, statusCode: 409);
        }
    }

    private static async Task<SettingsAnswer> ChangeForBrowserAsync(
        RingSettingsCommands commands,
        SettingsChange change,
        CancellationToken cancel
    )
    {
        try
        {
            return await commands.ChangeAsync(change with { FromBrowser = true }, cancel);
        }
        catch (SettingsException e)
        {
            return new(null, new(e.Message.TrimEnd('.')));
        }
    }

    private static IResult Exchange(RingSettingsExchange exchange, RingSettingsKeeper keeper, SealedSettings theirs)
    {
        if (exchange.Open(theirs) is not { } ring)
            return NotOurs();
        keeper.Merge(ring);
        return Results.Ok(exchange.Seal(keeper.Current));
    }

    private static async Task<IResult> TryInboxAsync(RingSettingsExchange exchange, SealedSettings theirs, CancellationToken cancel) =>
        exchange.Open(theirs) is { } ring ? Results.Ok(await RingSettingsCommands.TryInboxAsync(ring, cancel)) : NotOurs();

    private static async Task<IResult> TryMailAsync(
        RingSettingsExchange exchange,
        RingSettingsCommands commands,
        SealedSettings theirs,
        CancellationToken cancel
    ) => exchange.Open(theirs) is { } ring ? Results.Ok(await commands.TryMailAsync(ring, null, cancel)) : NotOurs();

    private static async Task<IResult> TryBucketAsync(
        RingSettingsExchange exchange,
        RingBucket bucket,
        SealedSettings theirs,
        CancellationToken cancel
    ) => exchange.Open(theirs) is { } ring ? Results.Ok(await bucket.TryAsync(ring, cancel)) : NotOurs();

    private static async Task<IResult> TryBackupAsync(
        RingSettingsExchange exchange,
        NodeSettings node,
        SealedSettings theirs,
        bool? fromBrowser,
        CancellationToken cancel
    ) => exchange.Open(theirs) is { } ring ? Results.Ok(await TargetTrial.RunAsync(node, ring, fromBrowser ?? true, cancel)) : NotOurs();

    private static IResult NotOurs() => Results.Problem("This was not encrypted with a key of this cluster.", statusCode: 403);
}
