using System.CommandLine;
using System.CommandLine.Invocation;
using Connect.Cli.Output;
using Connect.Node.Ring;

namespace Connect.Cli.Verbs;

/// <summary><c>--version</c>: the version of the release, as <c>upgrade</c> shows it.</summary>
internal sealed class VersionAction : SynchronousCommandLineAction
{
    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        parseResult.InvocationConfiguration.Output.WriteLine(ReleaseVersion.Current);
        return ExitCodes.Done;
    }
}
