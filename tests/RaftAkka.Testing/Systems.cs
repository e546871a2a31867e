namespace RaftAkka.Testing;

/// <summary>The operating systems that have what a test needs.</summary>
[Flags]
internal enum Systems
{
    Linux = 1,
    MacOS = 2,
    Windows = 4,

    /// <summary>Signals, file modes, symbolic links and a shell.</summary>
    Unix = Linux | MacOS,

    /// <summary>Loopback addresses other than 127.0.0.1.</summary>
    WithLoopbackRange = Linux | Windows,
}

/// <summary>A test that other operating systems skip.</summary>
internal sealed class FactOnAttribute : Xunit.FactAttribute
{
    public FactOnAttribute(Systems systems) => Skip = ReasonToSkip(systems);

    public static string? ReasonToSkip(Systems systems) =>
        systems.HasFlag(OperatingSystem.IsWindows() ? Systems.Windows : OperatingSystem.IsMacOS() ? Systems.MacOS : Systems.Linux)
            ? null
            : $"it needs another operating system ({systems})";
}

/// <summary>A theory that other operating systems skip.</summary>
internal sealed class TheoryOnAttribute : Xunit.TheoryAttribute
{
    public TheoryOnAttribute(Systems systems) => Skip = FactOnAttribute.ReasonToSkip(systems);
}
