// Only real nodes have this file.
#pragma warning disable RS0030

using RaftAkka.Platform;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Peers;

/// <summary>
/// The founding id in <c>peers/founding</c>. It tells whose data a directory holds when the log is too
/// damaged to tell. Like the <see cref="AddressBook"/>, it is not synced, and a failure is ignored.
/// </summary>
/// <param name="directory">The data directory.</param>
internal sealed class FoundingNote(string directory)
{
    private readonly FilePath _folder = new(Path.GetFullPath(Path.Combine(directory, "peers")));
    private readonly string _file = Path.Combine(directory, "peers", "founding");
    private readonly Lock _writing = new();
    private long _latest;
    private FoundingId _flushed;

    /// <returns>None if the file is missing or invalid.</returns>
    public FoundingId Read()
    {
        try
        {
            return File.Exists(_file) && File.ReadLines(_file).FirstOrDefault() is { } line
                ? FoundingId.FromRemoved(new ServerId(line))
                : FoundingId.None;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return FoundingId.None;
        }
    }

    /// <summary>Call with the founding id of each view. Never waits for the disk.</summary>
    public void Write(FoundingId founding)
    {
        if (founding == FoundingId.None) return;
        if (Interlocked.Exchange(ref _latest, founding.Value) == founding.Value) return;

        ThreadPool.UnsafeQueueUserWorkItem(_ => Flush(), null);
    }

    internal void Flush()
    {
        try
        {
            lock (_writing)
            {
                var founding = new FoundingId(Interlocked.Read(ref _latest));
                if (founding == _flushed) return;

                // A data directory that was deleted meanwhile must not come back.
                _flushed = founding;
                if (!Directory.Exists(directory) || Read() == founding) return;

                FileSystems.Current.CreateDirectory(_folder, isOwnerOnly: true);
                File.WriteAllLines(_file, [founding.ToRemoved().Value]);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next start tries again.
        }
    }
}
