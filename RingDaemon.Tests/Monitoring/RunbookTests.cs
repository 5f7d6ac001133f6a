using System.Text.RegularExpressions;
using Connect.Cli;
using Connect.Cli.Local;
using Connect.Node.Ring;
using Connect.RingDaemon.Api;
using Connect.RingDaemon.Tests.Cli;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Connect.RingDaemon.Tests.Monitoring;

/// <summary>The runbook explains everything that <c>status</c> and the alert rules can name.</summary>
[Trait("Run", "slow")]
public sealed partial class RunbookTests
{
    private static readonly string Folder = Path.Combine(Programs.Repository, "docs", "runbook");

    private static readonly string Index = File.ReadAllText(Path.Combine(Folder, "README.md"));

    /// <summary>The texts of the pages by their names.</summary>
    private static readonly Dictionary<string, string> Pages = Directory
        .GetFiles(Folder)
        .Where(file => Path.GetFileName(file) != "README.md")
        .ToDictionary(file => Path.GetFileNameWithoutExtension(file), File.ReadAllText);

    [Fact]
    public void Each_kind_of_problem_is_named_on_its_page_and_in_the_index() => Assert.All(ProblemKind.All, kind =>
        {
            Assert.True(Pages.TryGetValue(kind.Page, out var page), $"Write {kind.Runbook}.");
            Assert.Contains($"`{kind.Name}`", page, StringComparison.Ordinal);
            Assert.Matches($@"`{Regex.Escape(kind.Name)}`.*\({kind.Page}\.md\)", Index);
            var said = kind.Name.Contains('…') ? kind.With("some words") : kind;
            Assert.Equal(kind.Runbook, new RingProblem("n1", said, "", "").Runbook);
        });

    [Fact]
    public void Programs_create_problems_only_from_a_listed_kind()
    {
        var creations = new[] { typeof(RingProblem), typeof(RingHealth), typeof(CommandLine) }.SelectMany(Creations).ToArray();
        Assert.NotEmpty(creations);
        Assert.All(creations, c => Assert.True(c.HasKind, $"{c.Caller} must create its problem with a {nameof(ProblemKind)}."));
    }

    [Fact]
    public void Each_alert_rule_links_to_a_page_and_each_page_is_needed()
    {
        Assert.Equal(MonitoringFiles.Alerts.Count, RunbookUrl().Count(MonitoringFiles.Rules));
        var linked = RunbookUrl().Matches(MonitoringFiles.Rules).Select(m => m.Groups[1].Value).Where(p => p != "{{ $labels.runbook }}");
        Assert.Equal(Pages.Keys.Order(), linked.Union(ProblemKind.All.Select(k => k.Page)).Order());
    }

    [Fact]
    public void Each_page_has_all_parts_and_commands_that_the_command_line_accepts() => Assert.All(Pages, page =>
        {
            Assert.Contains($"({page.Key}.md)", Index, StringComparison.Ordinal);
            Assert.Matches("(?s)## Meaning.+## What to do.+## Success.+## Worst case", page.Value);
            foreach (Match command in Command().Matches(page.Value))
                SuggestedCommand.AssertWorks(command.Value);
        });

    /// <summary>The calls of the constructors of <see cref="RingProblem"/> in the assembly of a type.</summary>
    private static List<(string Caller, bool HasKind)> Creations(Type type)
    {
        using var module = ModuleDefinition.ReadModule(type.Assembly.Location);
        return
        [
            .. from method in module.GetTypes().SelectMany(t => t.Methods)
            where method.HasBody
            from instruction in method.Body.Instructions
            where instruction.OpCode == OpCodes.Newobj
            let created = (MethodReference)instruction.Operand
            where created.DeclaringType.Name == nameof(RingProblem) && created.Parameters.Count > 1 // not the copy of "with"
            select (method.FullName, created.Parameters[1].ParameterType.Name == nameof(ProblemKind)),
        ];
    }

    [GeneratedRegex(@"runbook_url: docs/runbook/(.+)\.md")]
    private static partial Regex RunbookUrl();

    [GeneratedRegex(@"\./connect [^`#\n]+")]
    private static partial Regex Command();
}
