using System.Reflection;

namespace Connect.Cli.Upgrades;

/// <summary>.NET loads an assembly at its first use. But an upgrade replaces the files of the running command, and can remove its
/// runtime.</summary>
internal static class LoadedAssemblies
{
    /// <summary>Loads every assembly that this program can need. Loaded files stay usable after they are deleted.</summary>
    public static void Complete()
    {
        var seen = new HashSet<string?>();
        var next = new Stack<Assembly>([typeof(LoadedAssemblies).Assembly]);
        while (next.TryPop(out var assembly))
        {
            foreach (var name in assembly.GetReferencedAssemblies().Where(name => seen.Add(name.Name)))
            {
                try
                {
                    next.Push(Assembly.Load(name));
                }
                catch (FileNotFoundException)
                {
                    // Some assemblies of .NET name optional ones.
                }
            }
        }
    }
}
