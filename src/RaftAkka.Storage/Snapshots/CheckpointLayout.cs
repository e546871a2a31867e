using RaftAkka.Protocol.Engines;

namespace RaftAkka.Snapshots;

/// <summary>
/// Where the files of a checkpoint are in a transfer: after the snapshot's own file, which lists them, in
/// the order of that list and without gaps. No chunk has bytes of two files.
/// </summary>
internal sealed class CheckpointLayout
{
    private readonly List<PlacedFile> _files = [];

    public CheckpointLayout(StoredSnapshot snapshot, CheckpointManifest manifest)
    {
        var start = snapshot.Bytes;
        foreach (var file in manifest.Files)
        {
            _files.Add(new PlacedFile(file.Path[(file.Path.LastIndexOf('/') + 1)..], start, file.Bytes));
            start += file.Bytes;
        }
    }

    public IReadOnlyList<PlacedFile> Files => _files;

    /// <summary>The file that has the byte at an offset of the transfer.</summary>
    public PlacedFile At(long offset)
    {
        var (low, high) = (0, _files.Count - 1);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (_files[middle].End <= offset) low = middle + 1;
            else high = middle;
        }

        return _files[low];
    }
}

/// <summary>A <see cref="CheckpointFile"/> and its offset in a transfer.</summary>
internal sealed record PlacedFile(string Name, long Start, long Bytes)
{
    public long End => Start + Bytes;
}
