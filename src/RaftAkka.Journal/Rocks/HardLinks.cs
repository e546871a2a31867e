namespace RaftAkka.Persistence.Rocks;

/// <summary>Gives a file a second name.</summary>
internal static class HardLinks
{
    /// <returns>False after any error, such as on a file system without hard links.</returns>
    public static bool TryCreate(string file, string name)
    {
        try
        {
            File.CreateHardLink(name, file);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
