using System.Runtime.CompilerServices;
using Connect.BoardWeb.Data.Writes;

namespace Connect.BoardWeb.Tests.Stage;

/// <summary>Tests that call services themselves write as a job. Boards do not inherit that.</summary>
internal static class TestActor
{
    [ModuleInitializer]
    internal static void Begin() => _ = Actor.OfJob("test").Begin();
}
