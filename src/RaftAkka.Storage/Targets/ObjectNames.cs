namespace RaftAkka.Targets;

/// <summary>The names that mean the same in a folder of any system and in a bucket.</summary>
internal static class ObjectNames
{
    private const int PartLengthMax = 200;

    /// <summary>
    /// Whether each part has ASCII letters, digits, '.', '-' and '_', and no dot at its start.
    /// </summary>
    public static bool IsValid(string name) => name.Split('/').All(part =>
        part.Length is > 0 and <= PartLengthMax && part[0] != '.'
        && part.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_'));

    /// <exception cref="ArgumentException">The name is not valid.</exception>
    public static string Checked(string name) =>
        IsValid(name) ? name : throw new ArgumentException($"'{name}' is not an object's name", nameof(name));

    /// <exception cref="ArgumentException">The text is neither empty nor a name followed by '/'.</exception>
    public static string CheckedFolder(string folder) =>
        folder.Length == 0 || (folder.EndsWith('/') && IsValid(folder[..^1]))
            ? folder
            : throw new ArgumentException($"'{folder}' is not a folder's name", nameof(folder));
}
