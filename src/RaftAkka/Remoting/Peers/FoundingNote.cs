using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Peers;

/// <summary>
/// The founding id in <c>peers/founding</c>. It tells whose data a directory holds when the log is too
/// damaged to tell.
/// </summary>
/// <param name="directory">The data directory.</param>
internal sealed class FoundingNote(string directory)
{
    private readonly HintFile _file = new(directory, "founding", isNeeded: _ => true);

    /// <returns>None if the file is missing or invalid.</returns>
    public FoundingId Read()
    {
        try
        {
            return _file.Read() is [var line, ..]
                ? FoundingId.FromRemoved(new ServerId(line))
                : FoundingId.None;
        }
        catch (ArgumentException)
        {
            return FoundingId.None;
        }
    }

    /// <summary>Call with the founding id of each view. Never waits for the disk.</summary>
    public void Write(FoundingId founding)
    {
        if (founding != FoundingId.None) _file.Write([founding.ToRemoved().Value]);
    }

    internal void Flush() => _file.Flush();
}
