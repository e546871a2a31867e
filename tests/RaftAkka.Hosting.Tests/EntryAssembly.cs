using System.Reflection;
using System.Reflection.Emit;

namespace RaftAkka.Hosting.Tests;

/// <summary>Lets the test's process pass for a tool. Disposing restores the entry assembly.</summary>
internal sealed class EntryAssembly : IDisposable
{
    private readonly Assembly? _original = Assembly.GetEntryAssembly();

    public static void Become(string tool)
    {
        var entry = new PersistedAssemblyBuilder(new AssemblyName(tool), typeof(object).Assembly);
        entry.DefineDynamicModule(tool);
        using var image = new MemoryStream();
        entry.Save(image);
        Assembly.SetEntryAssembly(Assembly.Load(image.ToArray()));
    }

    public void Dispose() => Assembly.SetEntryAssembly(_original);
}
