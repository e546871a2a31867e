namespace RaftAkka.Settings;

/// <summary>The environment name from .NET's environment variables, for a server without a host.</summary>
internal static class ProcessEnvironment
{
    public static string Name => Environment.GetEnvironmentVariable("DOTNET_ENVIRONMENT")
        ?? Environment.GetEnvironmentVariable("ASPNETCORE_ENVIRONMENT") ?? "Production";

    public static bool IsDevelopment(string name) =>
        name.Equals("Development", StringComparison.OrdinalIgnoreCase);
}
