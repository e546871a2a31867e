namespace RaftAkka.Testing;

/// <summary>Paths in HOCON, where a backslash of Windows would start an escape sequence.</summary>
internal static class HoconPath
{
    public static string Quoted(string path) => $"\"{path.Replace('\\', '/')}\"";
}
