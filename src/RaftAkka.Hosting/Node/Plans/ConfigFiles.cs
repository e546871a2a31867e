namespace RaftAkka.Hosting.Plans;

/// <summary>
/// The HOCON files of one plan. Each is read once, so all groups of the plan see the same content, even if a
/// deploy replaces the file meanwhile. It must not outlive the planning: an application may write a file
/// between its builder and its start.
/// </summary>
internal sealed class ConfigFiles
{
    private readonly Dictionary<string, (SettingValues Values, List<string> Mistakes)> _read = [];

    /// <inheritdoc cref="HoconFile.Load(string?, List{string})"/>
    public SettingValues Load(string? path, List<string> mistakes)
    {
        if (path is null) return SettingValues.None;
        if (!_read.TryGetValue(path, out var file))
        {
            List<string> found = [];
            _read[path] = file = (HoconFile.Load(path, found), found);
        }

        mistakes.AddRange(file.Mistakes);
        return file.Values;
    }
}
