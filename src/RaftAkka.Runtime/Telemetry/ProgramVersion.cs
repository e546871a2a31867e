using System.Reflection;

namespace RaftAkka.Telemetry;

/// <summary>The release of RaftAkka that runs here.</summary>
internal static class ProgramVersion
{
    /// <summary>The version, such as <c>0.1.0</c>, without the commit.</summary>
    public static string Current { get; } = typeof(ProgramVersion).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[0];
}
