using System.Text;
using Akka.Configuration.Hocon;

namespace RaftAkka.Hocon;

/// <summary>
/// Loads one HOCON file with its includes. Akka.NET's own parser drops inherited sections and reads stray
/// text as a part of the next key, both silently, so no file of a user goes through it.
/// </summary>
/// <param name="open">Opens the file with a full path; returns null if there is none.</param>
/// <param name="variable">Returns the value of an environment variable, or null.</param>
internal sealed class HoconLoader(Func<string, TextReader?> open, Func<string, string?> variable)
{
    private readonly HashSet<string> _including = new(StringComparer.Ordinal);
    private int _characters;
    private int _files;
    private int _values;

    /// <summary>The top-level keys that a substitution outside them refers to.</summary>
    public HashSet<string> Substituted { get; } = new(StringComparer.Ordinal);

    /// <summary>Returns the root section, with all substitutions resolved.</summary>
    /// <exception cref="HoconException">A file is missing, invalid or too large.</exception>
    public HoconValue Load(string path)
    {
        var whole = new HoconOrigin(Path.GetFullPath(path), 0);
        var root = Parse(whole.File, new HoconParser.Place([], 0), whole)
            ?? throw new HoconException(whole, "The file does not exist. Check its name.");
        return new HoconResolver(root, variable).Resolve();
    }

    public SectionSyntax Include(HoconOrigin from, string path, HoconParser.Place place)
    {
        var file = Path.GetFullPath(path);
        if (Parse(file, place, from) is { } exact) return exact;
        if (Read($"{file}.properties") is not null)
            throw new HoconException(from, $"{file}.properties is not HOCON. Write the extension you mean.");

        var (json, conf) = (Parse($"{file}.json", place, from), Parse($"{file}.conf", place, from));
        if (conf is not null) json?.Merge(conf);

        // Deviation: the specification ignores a missing file, which may be the one that turns on TLS.
        return json ?? conf
            ?? throw new HoconException(from, $"The included file {file} does not exist. Check its name.");
    }

    public void CountValue(HoconOrigin origin)
    {
        if (++_values > HoconLimits.ValuesMax) throw TooLarge(origin, $"{HoconLimits.ValuesMax} values");
    }

    private SectionSyntax? Parse(string file, HoconParser.Place place, HoconOrigin from)
    {
        if (Read(file) is not { } text) return null;
        if (++_files > HoconLimits.FilesMax) throw TooLarge(from, $"{HoconLimits.FilesMax} files");
        if (!_including.Add(file))
            throw new HoconException(
                from, $"\"{Path.GetFileName(file)}\" includes this file. Remove one of the includes.");

        var root = new HoconParser(new HoconScanner(file, text), this, place).Parse();
        _including.Remove(file);
        return root;
    }

    // In pieces, because a pipe or a device has no length.
    private string? Read(string file)
    {
        var whole = new HoconOrigin(file, 0);
        try
        {
            using var reader = open(file);
            if (reader is null) return null;

            var (text, piece) = (new StringBuilder(), new char[1024]);
            while (reader.Read(piece) is > 0 and var length)
            {
                _characters += length;
                if (_characters > HoconLimits.CharactersMax)
                    throw TooLarge(whole, $"{HoconLimits.CharactersMax} characters");
                text.Append(piece, 0, length);
            }

            return text.ToString();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new HoconException(
                whole, $"The file cannot be read: {e.Message} Check its name and its permissions.");
        }
    }

    private static HoconException TooLarge(HoconOrigin origin, string limit) =>
        new(origin, $"The settings exceed the limit of {limit}. Check that this is the right file.");
}
