using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Daemon;

namespace Connect.RingDaemon.Api;

/// <summary>The services and calls with which the nodes answer for the board's name (docs/start/dns.md).</summary>
internal static class DnsEndpoints
{
    public static void AddDns(this IServiceCollection services, NodeSettings settings)
    {
        services.AddSingleton<DnsKeeper>().AddSingleton<AddressWithdrawal>().AddSingleton<DnsCommands>();
        if (!DnsKeeper.CanRunOn(settings))
            return;
        services.AddHostedService(p => p.GetRequiredService<DnsKeeper>()).AddHostedService(p => p.GetRequiredService<AddressWithdrawal>());
        services.AddSingleton<INodeCheck, NameServerCheck>().AddSingleton<INodeCheck, DelegationCheck>();
    }

    public static void MapDns(this WebApplication app)
    {
        var v1 = app.MapGroup("/v1");
        v1.MapGet("/dns", (DnsCommands commands, CancellationToken cancel) => commands.ShowAsync(cancel));
        v1.MapGet("/dns/check", (DnsCommands commands, CancellationToken cancel) => commands.CheckAsync(cancel));
        v1.MapGet("/dns/reach", (DnsCommands commands, CancellationToken cancel) => commands.ReachAsync(cancel));
        v1.MapGet("/dns/own", (DnsKeeper dns) => new Trial(dns.Fault()));
        v1.MapPost("/dns/on", TurnOnAsync);
        v1.MapPost("/dns/off", (DnsCommands commands, DnsChange change, CancellationToken cancel) =>
            commands.TurnOffAsync(change.DryRun, cancel)
        );
        v1.MapPost("/dns/try", (DnsCommands commands, DnsSettings wanted, CancellationToken cancel) => commands.TryAsync(wanted, cancel));
        v1.MapPost("/dns/withdraw", (AddressWithdrawal withdrawal) => withdrawal.Request());
    }

    private static async Task<IResult> TurnOnAsync(DnsCommands commands, DnsChange change, CancellationToken cancel)
    {
        try
        {
            return Results.Ok(await commands.TurnOnAsync(change, cancel));
        }
        catch (SettingsException e)
        {
            return Results.Problem($"Nothing was changed.\n{e.Message}", statusCode: 409);
        }
    }
}
