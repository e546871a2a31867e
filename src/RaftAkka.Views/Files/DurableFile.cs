namespace RaftAkka.Views.Files;

/// <summary>Writes the small files of a view's folder.</summary>
internal static class DurableFile
{
    /// <summary>A crash leaves the former bytes or the new ones.</summary>
    public static void Replace(string path, byte[] bytes)
    {
        var draft = $"{path}.new";
        using (var file = new FileStream(draft, FileMode.Create))
        {
            file.Write(bytes);
            file.Flush(flushToDisk: true);
        }

        File.Move(draft, path, overwrite: true);
    }
}
