using System.CommandLine;
using System.Globalization;
using Connect.Cli.Output;
using Connect.LoadTests.Evaluation;
using Connect.LoadTests.Load;
using Connect.LoadTests.ScenarioFiles;
using Connect.LoadTests.ScenarioFiles.Syntax;
using Connect.LoadTests.Scenarios;
using Connect.Node;

namespace Connect.Cli.Verbs;

/// <summary>The options of <c>load</c> that set the load and the thresholds. They replace those of a scenario file.</summary>
internal sealed class LoadOptions
{
    private readonly Option<double?> _inject = Number(
            "--inject",
            "RATE",
            "Start this many requests, or iterations of a scenario file, per second, without waiting for earlier ones"
        ),
        _rampTo = Number("--ramp-to", "RATE", "Change the rate evenly, so that it reaches this value at the end"),
        _maxP99 = Number("--max-p99", "MS", "Fail if the 99th percentile of the latency is higher"),
        _maxFailed = Number("--max-failed", "PERCENT", "Fail if more requests fail", 0);

    private readonly Option<int?> _keepConstant = new("--keep-constant")
    {
        Description = "Number of people who each send a request as soon as the previous one is answered, instead of --inject",
        HelpName = "PEOPLE",
    };

    public LoadOptions() =>
        _keepConstant.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<int?>() is < 1 or > 10_000)
                result.AddError("--keep-constant must be between 1 and 10000.");
        });

    public Option<double?> During { get; } = Number("--during", "SECONDS", "Length of the test without the warm-up", 60);

    public Option<double?> WarmUp { get; } = Number("--warm-up", "SECONDS", "Requests in the first seconds are sent, but not counted", 5);

    public IReadOnlyList<Option> All => [_inject, _rampTo, _keepConstant, During, WarmUp, _maxP99, _maxFailed];

    public static TimeSpan Seconds(ParseResult parse, Option<double?> option) => TimeSpan.FromSeconds(parse.GetValue(option)!.Value);

    /// <summary>Adds the load and the thresholds to a built-in scenario.</summary>
    /// <exception cref="UsageException">The options contradict each other, or nothing would be measured.</exception>
    public Func<Scenario, Scenario> For(BoardScenario scenario, ParseResult parse)
    {
        var (warmUp, length) = (Seconds(parse, WarmUp), Seconds(parse, During));
        var rate = parse.GetValue(_inject) ?? scenario.Rate;
        var part = Part(parse, rate, length);
        LoadSimulation[] load = parse.GetValue(_rampTo) is null
            ? [part with { During = warmUp + length }]
            : [LoadSimulation.Inject(rate, warmUp), part];
        Threshold[] thresholds = [Failed(parse), Threshold.Wrong(), .. Latency(parse)];
        return s => s.WithWarmUp(warmUp).WithLoad(load).WithThresholds(thresholds);
    }

    /// <summary>Adds the load and the thresholds to the scenario of a file.</summary>
    /// <exception cref="UsageException">The options contradict each other, or nothing would be measured.</exception>
    public Func<Scenario, Scenario> For(ScenarioFile file, ParseResult parse)
    {
        var warmUp = Given(parse, WarmUp) ?? file.WarmUp;
        var length = LengthOf(file, parse);
        var load =
            IsGiven(_inject) || IsGiven(_rampTo) || IsGiven(_keepConstant) || length == TimeSpan.Zero
                ? [Part(parse, parse.GetValue(_inject) ?? 0, length)]
                : file.LoadOf(length);
        var thresholds = IsGiven(_maxFailed) ? file.Thresholds(Outcome.Failed).Append(Failed(parse)) : file.Thresholds();
        return s =>
            s.WithWarmUp(warmUp).WithAnyLoad(ScenarioFile.WithWarmUp(load, warmUp)).WithThresholds([.. thresholds, .. Latency(parse)]);

        bool IsGiven(Option option) => parse.GetResult(option) is { Implicit: false };
    }

    /// <summary>The figures of 2012 have default lengths of their own.</summary>
    /// <exception cref="UsageException">Nothing would be measured.</exception>
    public EvaluationPlan For(IReadOnlyList<Figure> figures, ParseResult parse)
    {
        var usual = EvaluationPlan.Of(figures);
        var plan = usual with { During = Given(parse, During) ?? usual.During, WarmUp = Given(parse, WarmUp) ?? usual.WarmUp };
        return plan.During > TimeSpan.Zero ? plan : throw new UsageException("With --during 0, no request would be measured.");
    }

    public TimeSpan LengthOf(ScenarioFile file, ParseResult parse) => Given(parse, During) ?? file.Length;

    private static TimeSpan? Given(ParseResult parse, Option<double?> option) =>
        parse.GetResult(option) is { Implicit: false } ? Seconds(parse, option) : null;

    private static Option<double?> Number(string name, string unit, string description, double? usual = null)
    {
        var option = new Option<double?>(name) { Description = description, HelpName = unit };
        if (usual is not null)
            option.DefaultValueFactory = _ => usual;
        option.CustomParser = result =>
        {
            var text = result.Tokens[0].Value;
            var value = double.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : (double?)null;
            value ??= unit == "SECONDS" ? Durations.Seconds(text) : null;
            if (value is not (>= 0 and <= 1e6))
                result.AddError(value is null ? $"'{text}' is not a valid value for {name}." : $"{name} must be between 0 and 1000000.");
            return value;
        };
        return option;
    }

    private LoadSimulation Part(ParseResult parse, double rate, TimeSpan length)
    {
        var (people, last) = (parse.GetValue(_keepConstant), parse.GetValue(_rampTo));
        if (people is not null && (parse.GetValue(_inject) ?? last) is not null)
            throw new UsageException("--keep-constant cannot be used with --inject or --ramp-to.");
        if (length == TimeSpan.Zero || (people is null && rate == 0 && last is null or 0))
            throw new UsageException("With --during 0 or --inject 0, no request would be measured.");
        if (people is not null)
            return LoadSimulation.KeepConstant(people.Value, length);
        return last is null ? LoadSimulation.Inject(rate, length) : LoadSimulation.RampingInject(rate, last.Value, length);
    }

    private Threshold Failed(ParseResult parse) => Threshold.Failed(parse.GetValue(_maxFailed)!.Value / 100);

    private Threshold[] Latency(ParseResult parse) =>
        parse.GetValue(_maxP99) is { } slowest ? [Threshold.Latency(99, TimeSpan.FromMilliseconds(slowest))] : [];
}
