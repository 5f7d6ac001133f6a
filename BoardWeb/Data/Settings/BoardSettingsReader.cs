using System.Data.Common;
using Connect.BoardWeb.Data.Decisions;
using Connect.Node;
using Connect.Node.Database;
using Microsoft.AspNetCore.Localization;

namespace Connect.BoardWeb.Data.Settings;

/// <summary>
/// Keeps the current settings of the board in memory. Changes from other nodes apply after <see cref="Pace"/>. Pages inject <see
/// cref="BoardSettings"/>, which stay the same during a request, so that no page shows some old and some new ones.
/// </summary>
public sealed class BoardSettingsReader(
    BoardDatabase database,
    DecisionReader decisions,
    TimeProvider time,
    ILogger<BoardSettingsReader> log
) : BackgroundService
{
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(2);

    private volatile BoardSettings _current = BoardSettings.Default;

    public BoardSettings Current => _current;

    /// <summary>Reads the settings now, for example after a change on this node.</summary>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task ReadAsync(CancellationToken cancel) =>
        _current = BoardSettings.Of(await decisions.OfAsync(BoardSettings.Subject, cancel));

    public static void Add(IServiceCollection services)
    {
        services.AddSingleton<BoardSettingsReader>().AddHostedService(p => p.GetRequiredService<BoardSettingsReader>());
        services.AddScoped(p => p.GetRequiredService<BoardSettingsReader>().Current);
        services.PostConfigure<RequestLocalizationOptions>(o =>
            o.RequestCultureProviders.Add(
                new CustomRequestCultureProvider(context =>
                    Task.FromResult(
                        context.RequestServices.GetRequiredService<BoardSettings>().DefaultLanguage is { } language
                            ? new ProviderCultureResult(language)
                            : null
                    )
                )
            )
        );
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (true)
            {
                var rows = database.Rows;
                try
                {
                    await ReadAsync(stoppingToken);
                }
                catch (Exception e) when (e is DatabaseUnavailableException or DbException)
                {
                    log.LogDebug("The settings of the board cannot be read: {Reason}", e.Message);
                }
                await rows.WaitAsync(time.UntilTick(Pace), stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Stopping.
        }
    }
}
