namespace RaftAkka.Tool.Cli;

/// <summary>Creates the folders in which verbs keep a temporary copy of data.</summary>
internal static class ScratchFolder
{
    /// <exception cref="ToolException">It cannot be created; the message names the place.</exception>
    public static DirectoryInfo Create(string prefix)
    {
        try
        {
            return Directory.CreateTempSubdirectory(prefix);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw ToolException.Failed(
                $"Cannot create a temporary folder in {Path.GetTempPath()}: {e.Message} Nothing was changed. "
                + "Set TMPDIR to a writable folder with room for a copy of the data.");
        }
    }
}
