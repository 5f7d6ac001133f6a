using System.Reflection;
using Connect.Tests;
using Xunit;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestFramework(typeof(QuickTests))]

namespace Connect.Tests;

/// <summary>
/// Leaves out the tests with the trait <c>Run</c> when <c>dotnet test</c> or an editor runs everything. They would take hours, and need
/// more programs. xUnit's explicit tests would still start their fixtures, and a filter in the project would not reach editors.
/// </summary>
/// <remarks>A selection runs whole if it is within one class, if it has no quick test, or if <see cref="Variable"/> is set.</remarks>
public sealed class QuickTests : XunitTestFramework
{
    private const string Variable = "CONNECT_SLOW_TESTS";

    protected override ITestFrameworkExecutor CreateExecutor(Assembly assembly) =>
        new Executor(new XunitTestAssembly(assembly, configFilePath: null));

    private static IReadOnlyCollection<IXunitTestCase> Among(IReadOnlyCollection<IXunitTestCase> selected)
    {
        var quick = selected.Where(test => !test.Traits.ContainsKey("Run")).ToList();
        var isOneClass = selected.DistinctBy(test => test.TestClassName).Count() == 1;
        return isOneClass || quick.Count == 0 || Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } ? selected : quick;
    }

    private sealed class Executor(IXunitTestAssembly assembly) : XunitTestFrameworkExecutor(assembly)
    {
        public override ValueTask RunTestCases(
            IReadOnlyCollection<IXunitTestCase> testCases,
            IMessageSink executionMessageSink,
            ITestFrameworkExecutionOptions executionOptions,
            CancellationToken cancellationToken
        ) => base.RunTestCases(Among(testCases), executionMessageSink, executionOptions, cancellationToken);
    }
}
