using System.Globalization;
using System.Text;

namespace RaftAkka.Views.Files;

/// <summary>
/// Tells a view's folder from a copy of it, which needs an id of its own: otherwise one would confirm a purge
/// for both. A copy of the files has another inode. A clone of the volume has the same one, and shows only
/// when the journal has heard of the id from a place where this folder has never been.
/// </summary>
/// <remarks>The file has the inode in its first line, and then a line for each place.</remarks>
internal sealed class FolderOrigin
{
    private const int PlacesMax = 100;

    private readonly string _file;
    private readonly string _inode;
    private List<string> _places;

    public FolderOrigin(string folder)
    {
        _file = Path.Combine(folder, "copy-origin");
        _inode = FileIdentity.Of(folder)?.Inode.ToString(CultureInfo.InvariantCulture) ?? folder;

        // Release 0.4.0 did not write the file.
        var lines = File.Exists(_file) ? File.ReadAllLines(_file) : [];
        IsCopy = lines is [var inode, ..] && inode != _inode;
        _places = IsCopy ? [] : [.. lines.Skip(1)];
    }

    /// <summary>Whether the files were written in another directory.</summary>
    public bool IsCopy { get; }

    /// <summary>Whether the folder knows of any place.</summary>
    public bool HasPlaces => _places.Count > 0;

    public bool HasBeenAt(string place) => _places.Contains(place);

    /// <summary>Call it before the journal hears of the place, and after a copy has got its id.</summary>
    public void Record(string place)
    {
        if (_places.LastOrDefault() == place) return;

        List<string> places = [.. _places.Where(one => one != place).TakeLast(PlacesMax), place];
        DurableFile.Replace(_file, Encoding.UTF8.GetBytes(string.Join('\n', places.Prepend(_inode))));
        _places = places;
    }
}
