using System.CommandLine;

namespace Connect.LoadTests.Cli;

/// <summary>Options shared by several verbs.</summary>
internal static class Options
{
    public static Option<string> Data() => new("--data") { Description = "Data folder of the ring.", DefaultValueFactory = _ => ".ring" };

    public static Option<int> Port() =>
        new("--port") { Description = "First port of a ring that this command starts.", DefaultValueFactory = _ => 8080 };

    /// <summary>The port of a measurement that always starts its own servers. The default does not disturb a ring on 8080.</summary>
    public static Option<int> FreePort() => Number("--port", "First port of the servers that this command starts.", 8800, 2100, 60_000);

    public static Option<string> Engine()
    {
        var option = new Option<string>("--engine")
        {
            Description = "Database server of a ring that this command starts.",
            DefaultValueFactory = _ => "mariadb",
        };
        return option.AcceptOnly("mariadb", "mysql");
    }

    public static Option<int> RingSize() =>
        new("--nodes") { Description = "Size of a ring that this command starts.", DefaultValueFactory = _ => 3 };

    public static Option<string> ResultFolder() =>
        new("--results")
        {
            Description = "Folder for NAME.json and NAME.md.",
            DefaultValueFactory = _ => Path.Combine(Results.Provenance.Repository, "artifacts/results"),
        };

    /// <summary>A whole number in a range.</summary>
    public static Option<int> Number(string name, string description, int byDefault, int least, int most)
    {
        var option = new Option<int>(name) { Description = description, DefaultValueFactory = _ => byDefault };
        return option.AcceptRange(least, most);
    }

    /// <summary>Accepts only whole numbers in a range.</summary>
    public static Option<T> AcceptRange<T>(this Option<T> option, int least, int most)
    {
        option.Validators.Add(result =>
        {
            if (result.Tokens.Any(t => !int.TryParse(t.Value, out var number) || number < least || number > most))
                result.AddError($"{option.Name} must be a whole number from {least} to {most}.");
        });
        return option;
    }

    public static Option<T> AcceptOnly<T>(this Option<T> option, params string[] values)
    {
        option.AcceptOnlyFromAmong(values);
        return option;
    }
}
