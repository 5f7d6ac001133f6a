using System.Diagnostics;
using Connect.Node;
using Spectre.Console;

namespace Connect.Cli.Output;

/// <summary>Shows the progress of a command: animated on a terminal, otherwise as plain lines with the time.</summary>
internal static class ProgressDisplay
{
    public static async Task<T> RunAsync<T>(TextWriter error, Func<IRingProgress, Task<T>> work)
    {
        var animated =
            ReferenceEquals(error, Console.Error)
            && !Console.IsErrorRedirected
            && Environment.GetEnvironmentVariable("NO_COLOR") is null or ""
            && Environment.GetEnvironmentVariable("TERM") is not ("dumb" or null);
        return animated ? await AnimatedAsync(error, work) : await PlainAsync(error, work);
    }

    private static async Task<T> PlainAsync<T>(TextWriter error, Func<IRingProgress, Task<T>> work)
    {
        var clock = Stopwatch.StartNew();
        var result = await work(new Lines(what => error.WriteLine($"{clock.Elapsed.TotalSeconds, 5:0.0} s  {what}")));
        error.WriteLine($"{clock.Elapsed.TotalSeconds, 5:0.0} s  Done");
        return result;
    }

    /// <summary>By default, Spectre.Console does not animate or ask if the input or the output is redirected.</summary>
    public static IAnsiConsole ConsoleOn(TextWriter error) =>
        AnsiConsole.Create(new() { Out = new AnsiConsoleOutput(error), Interactive = InteractionSupport.Yes });

    private static async Task<T> AnimatedAsync<T>(TextWriter error, Func<IRingProgress, Task<T>> work)
    {
        var console = ConsoleOn(error);
        var clock = Stopwatch.StartNew();
        string? running = null;
        var began = TimeSpan.Zero;
        void Finish()
        {
            if (running is not null)
                console.MarkupLineInterpolated($"[green]✓[/] {running} [grey]{(clock.Elapsed - began).TotalSeconds:0.0} s[/]");
        }
        var result = await console
            .Status()
            .Spinner(Spinner.Known.Dots)
            .StartAsync("...", context => work(
                    new Lines(what =>
                    {
                        Finish();
                        (running, began) = (what, clock.Elapsed);
                        context.Status(Markup.Escape(what));
                    })
                ));
        Finish();
        console.MarkupLineInterpolated($"[grey]{clock.Elapsed.TotalSeconds:0.0} s in all[/]");
        return result;
    }

    private sealed class Lines(Action<string> show) : IRingProgress
    {
        private readonly object _gate = new();

        public void Doing(string what)
        {
            lock (_gate)
                show(what);
        }
    }
}
