using System.CommandLine;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Cli;

/// <summary>The kinds of options, and those of the sites.</summary>
internal static class Options
{
    /// <summary>Also the name of the option of <c>connect up</c>.</summary>
    public const string SecondSourceName = "--second-source";

    public static Option<string> Data() => Of("--data", "Data folder of the ring.", ".ring");

    public static Option<int> Port() => Of("--port", "First port of a ring that this command starts.", 8080);

    /// <summary>The port of a measurement that always starts its own servers. The default does not disturb a ring on 8080.</summary>
    public static Option<int> FreePort() => Number("--port", "First port of the servers that this command starts.", 8800, 2100, 60_000);

    public static Option<string> Engine() => Choice("--engine", "Database server of a ring that this command starts.", "mariadb", "mysql");

    public static Option<int> RingSize() => Of("--nodes", "Size of a ring that this command starts.", 3);

    public static Option<bool> SecondSource() => Of<bool>(SecondSourceName, "A ring that this command starts gets a second source.");

    public static Option<string> ResultFolder() =>
        Of("--results", "Folder for NAME.json and NAME.md.", Path.Combine(Results.Provenance.Repository, "artifacts/results"));

    /// <summary>An option with a default.</summary>
    public static Option<T> Of<T>(string name, string description, T byDefault) =>
        new(name) { Description = description, DefaultValueFactory = _ => byDefault };

    /// <summary>An option without a default, or a switch.</summary>
    public static Option<T> Of<T>(string name, string description) => new(name) { Description = description };

    public static Option<string> Required(string name, string description) => new(name) { Description = description, Required = true };

    /// <summary>Several values. Without a default, there are none.</summary>
    public static Option<T[]> Many<T>(string name, string description, params T[] byDefault)
    {
        var option = byDefault.Length == 0 ? Of<T[]>(name, description) : Of(name, description, byDefault);
        option.AllowMultipleArgumentsPerToken = true;
        return option;
    }

    /// <summary>One of these words. The first is the default.</summary>
    public static Option<string> Choice(string name, string description, params string[] words) =>
        Of(name, description, words[0]).AcceptOnly(words);

    /// <summary>A whole number in a range.</summary>
    public static Option<int> Number(string name, string description, int byDefault, int least, int most) =>
        Of(name, description, byDefault).AcceptRange(least, most);

    /// <summary>Any number in a range.</summary>
    public static Option<double> Real(string name, string description, double byDefault, double least, double most) =>
        Of(name, description, byDefault)
            .Accept(text => double.TryParse(text, out var n) && n >= least && n <= most, $"a number from {least} to {most}");

    /// <summary>Accepts only whole numbers in a range.</summary>
    public static Option<T> AcceptRange<T>(this Option<T> option, int least, int most) =>
        option.Accept(text => int.TryParse(text, out var n) && n >= least && n <= most, $"a whole number from {least} to {most}");

    public static Option<T> AcceptOnly<T>(this Option<T> option, params string[] values)
    {
        option.AcceptOnlyFromAmong(values);
        return option;
    }

    private static Option<T> Accept<T>(this Option<T> option, Func<string, bool> isValid, string what)
    {
        option.Validators.Add(result =>
        {
            if (!result.Tokens.All(token => isValid(token.Value)))
                result.AddError($"{option.Name} must be {what}.");
        });
        return option;
    }
}
