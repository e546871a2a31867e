namespace RaftAkka.Testing;

/// <summary>Lets empty servers found their cluster outside Development.</summary>
internal static class Permit
{
    /// <summary>The setting, without its section.</summary>
    public static string Hocon => $"initialize-until = {DateTime.UtcNow.AddDays(2):yyyy-MM-dd}";
}
