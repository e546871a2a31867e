using System.Globalization;

namespace RaftAkka.Tool.Node;

/// <summary>
/// Gives the native executable the heap limit that .NET would read from the environment. Its own runtime
/// silently ignores a value that begins with 0x, and the older prefix COMPlus_.
/// </summary>
internal static class NativeHeapLimit
{
    /// <summary>Call before anything asks for the size of the heap.</summary>
    public static void Apply()
    {
        foreach (var name in (string[])["GCHeapHardLimit", "GCHeapHardLimitPercent"])
        {
            if (Read(name, Environment.GetEnvironmentVariable) is not { } limit) continue;

            AppContext.SetData(name, limit);
            GC.RefreshMemoryLimit();
            return;   // As in .NET, a number of bytes counts before a percentage.
        }
    }

    /// <returns>Null if no variable has a hexadecimal number above zero.</returns>
    public static ulong? Read(string name, Func<string, string?> variable)
    {
        var text = (variable($"DOTNET_{name}") ?? variable($"COMPlus_{name}") ?? "").Trim();
        var digits = text.StartsWith("0x", StringComparison.OrdinalIgnoreCase) ? text[2..] : text;
        var isNumber = ulong.TryParse(digits, NumberStyles.AllowHexSpecifier, provider: null, out var limit);
        return isNumber && limit > 0 ? limit : null;
    }
}
