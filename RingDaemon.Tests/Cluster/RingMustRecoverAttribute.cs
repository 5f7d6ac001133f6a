using System.Collections.Concurrent;
using System.Reflection;
using Connect.RingDaemon.Tests.Cluster;
using Xunit.v3;

[assembly: RingMustRecover]

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>Fails a story whose ring does not become healthy again. Otherwise the next story would fail, or none.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class RingMustRecoverAttribute : BeforeAfterTestAttribute
{
    private static readonly ConcurrentDictionary<string, TestRing> RingsByTest = new();

    /// <summary>Checks this ring after the current test.</summary>
    public static void Watch(TestRing ring) => RingsByTest[TestContext.Current.Test!.UniqueID] = ring;

    public override void After(MethodInfo methodUnderTest, IXunitTest test)
    {
        var hasFailed = TestContext.Current.TestState?.Result == TestResult.Failed;
        if (RingsByTest.TryRemove(test.UniqueID, out var ring))
            Task.Run(() => ring.EndAsync(hasFailed)).GetAwaiter().GetResult();
    }
}
