using System.Collections.Concurrent;
using System.Text.Json;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;
using Connect.LoadTests.ScenarioFiles.Steps;
using Connect.LoadTests.ScenarioFiles.Syntax;

namespace Connect.LoadTests.ScenarioFiles.Running;

/// <summary>One person's way through a list of steps. It ends at the first error, because later steps can need that answer.</summary>
internal sealed class Visit(Person person, Values values)
{
    /// <summary>Longer than a minute, because refused attempts count for the limit on sign-ups.</summary>
    private static readonly TimeSpan BusyTimeout = TimeSpan.FromSeconds(90),
        BusyPause = TimeSpan.FromSeconds(2);

    /// <summary>After a request that could not be made. Without it, a closed load would fill the memory with such samples.</summary>
    private static readonly TimeSpan UnsentPause = TimeSpan.FromMilliseconds(10);

    /// <summary>The last answer that is no stream.</summary>
    public Answer? Page { get; private set; }

    /// <summary>Runs an iteration of the load. No request is repeated.</summary>
    /// <param name="firstErrors">Gets the first error of each step, by its line.</param>
    public async Task<Response> MeasureAsync(GroupStep steps, ScenarioContext context, ConcurrentDictionary<long, string> firstErrors)
    {
        foreach (var step in Way(steps).TakeWhile(_ => !context.Ending.IsCancellationRequested))
        {
            if (step is PauseStep pause)
            {
                await context.PauseAsync(Length(pause));
                continue;
            }
            var request = (RequestStep)step;
            var (exchange, sent, completed) = await SendAsync(request);
            context.AddStep(request.Name, sent, completed, exchange.Response);
            if (sent == completed)
                await context.PauseAsync(UnsentPause);
            if (!IsError(exchange))
                continue;
            firstErrors.GetOrAdd(request.Line, _ => Describe(request, exchange));
            return exchange.Response;
        }
        return Response.Ok();
    }

    /// <summary>Runs steps before the load. A request is repeated while the board is busy.</summary>
    /// <param name="who">For the message, like <c>The set-up</c>.</param>
    /// <exception cref="MeasurementException">A step failed.</exception>
    public async Task PrepareAsync(GroupStep steps, string who, CancellationToken cancel)
    {
        foreach (var step in Way(steps))
        {
            if (step is PauseStep pause)
            {
                await Task.Delay(Length(pause), cancel);
                continue;
            }
            var (request, deadline) = ((RequestStep)step, Clock.After(Clock.Now, BusyTimeout));
            var (exchange, _, _) = await SendAsync(request).WaitAsync(cancel);
            while (IsError(exchange) && exchange.IsRefused && Clock.Now < deadline)
            {
                await Task.Delay(BusyPause, cancel);
                (exchange, _, _) = await SendAsync(request).WaitAsync(cancel);
            }
            if (IsError(exchange))
                throw new MeasurementException($"{who} failed at {Describe(request, exchange)}");
        }
    }

    /// <summary>The requests and pauses, with one choice in each weighted list.</summary>
    private IEnumerable<Step> Way(Step step) => step is GroupStep group ? group.Choose(values.Random.NextDouble()).SelectMany(Way) : [step];

    private TimeSpan Length(PauseStep pause) => pause.Least + (pause.Most - pause.Least) * values.Random.NextDouble();

    private static bool IsError(Exchange exchange) => exchange.Response.Outcome is not (Outcome.Ok or Outcome.Pending);

    private static string Describe(RequestStep step, Exchange exchange) =>
        $"'{step.Name}' in line {step.Line}: {exchange.Response.Detail}. {Reason(exchange.Answer)}".Trim();

    /// <summary>What a board says in a problem document, or beside the fields of a form. It repeats no password or token there.</summary>
    private static string Reason(Answer? answer)
    {
        if (answer is not { Status: >= 400 })
            return "";
        if (answer.Json.ValueKind != JsonValueKind.Object)
            return TextFile.OneLine(string.Join(' ', answer.Html.QuerySelectorAll(".fault").Select(fault => fault.TextContent.Trim())));
        var isProblem = answer.Header("Content-Type").Any(type => type.Contains("problem+json", StringComparison.Ordinal));
        return isProblem && answer.Json.TryGetProperty("detail", out var detail) ? TextFile.OneLine(JsonPath.TextOf(detail)) : "";
    }

    /// <returns>The times exclude the work on the request and on its answer. They are equal if nothing was sent.</returns>
    private async Task<(Exchange Exchange, long Sent, long Completed)> SendAsync(RequestStep step)
    {
        try
        {
            var request = step.Request(values, person.Target, Page);
            (string, string)[] headers = [.. step.Headers.Select(header => (header.Name, HeaderValue(header.Value)))];
            var sent = Clock.Now;
            var exchange = await person.SendAsync(step, request, headers, Page?.Address);
            var completed = Clock.Now;
            if (!IsError(exchange) && Use(step, exchange.Answer!) is { } fault)
                exchange = exchange with { Response = Response.Wrong(fault) with { Node = exchange.Response.Node } };
            return (exchange, sent, completed);
        }
        catch (Exception e)
        {
            // Other messages can contain values.
            var now = Clock.Now;
            return (new(e is StepException ? Response.Wrong(e.Message) : Response.Fail(e.GetType().Name), null), now, now);
        }
    }

    private string HeaderValue(Template template) =>
        template.Text(values).Trim() is var value && value.Any(char.IsControl)
            ? throw new StepException(template.Line, "the value of a header has a line break or another control character")
            : value;

    /// <summary>Checks an answer, and takes its values.</summary>
    /// <returns>What is wrong with it; null if nothing is.</returns>
    private string? Use(RequestStep step, Answer answer)
    {
        if (step.Checks.Fault(answer, values) is { } fault)
            return fault;
        foreach (var take in step.Takes)
        {
            if (take.From(answer, values.Random) is not { } value)
                return $"line {take.Line}: the answer has no value for '{take.Name}'";
            values[take.Name] = value;
        }
        if (!step.Listens)
            Page = answer;
        return null;
    }
}
