using System.CommandLine;
using Connect.LoadTests.Cli;

ThreadPool.SetMinThreads(32, 32); // blocking database calls of the probes must not delay the load
var root = new RootCommand(
    "Load tests and measurements of a ring. Exit codes: 0 all targets met, 1 a target missed, 2 wrong usage, 3 no valid result."
)
{
    FailoverVerb.Create(),
    FreezesVerb.Create(),
    ZonesVerb.Create(),
    CatchUpVerb.Create(),
    ReturnsVerb.Create(),
    PagesVerb.Create(),
    PagesVerb.CreateConstant(),
    BuildsVerb.Create(),
    ReleasePagesVerb.Create(),
    DayVerb.Create(),
    SearchVerb.Create(),
    FalseBridgesVerb.Create(),
    FarApartVerb.Create(),
    DrawingsVerb.Create(),
    MembersVerb.Create(),
    ViewsVerb.Create(),
    PhoneVerb.Create(),
    NemesisVerb.Create(),
    IdleVerb.Create(),
    IdleVerb.CreateMemory(),
    CrowdVerb.Create(),
    BackupVerb.Create(),
    CompareVerb.Create(),
    ScaleVerb.Create(),
    PublishVerb.Create(),
    SelfTestVerb.Create(),
};
var parsed = root.Parse(args);

// After Ctrl-C, a measurement needs time to stop its servers. The default is 2 s.
var invocation = new InvocationConfiguration { ProcessTerminationTimeout = TimeSpan.FromMinutes(2) };
return parsed.Errors.Count > 0
    ? await parsed.InvokeAsync() switch
    {
        1 => 2,
        var code => code,
    }
    : await parsed.InvokeAsync(invocation);
