using System.Text;

namespace RaftAkka.Etcd.Import;

/// <summary>A snapshot is intact, but cannot be restored.</summary>
/// <param name="message">A clause with the reason, and then what to do, in whole sentences.</param>
internal sealed class ImportRefusedException(string message) : Exception(message);

/// <summary>Collects what a store cannot hold, so that one attempt shows what to change.</summary>
internal sealed class Obstacles
{
    private const int ListedMax = 20;
    private const int NameBytesMax = 100;

    private readonly List<string> _listed = [];
    private long _count;

    /// <summary>A key or a name in quotes, with escapes for all but printable ASCII.</summary>
    public static string Quote(ReadOnlySpan<byte> name)
    {
        var text = new StringBuilder("'");
        foreach (var next in name[..Math.Min(name.Length, NameBytesMax)])
            text.Append(next is >= 0x20 and < 0x7f and not (byte)'\\' ? $"{(char)next}" : $"\\x{next:x2}");
        return text.Append(name.Length > NameBytesMax ? "...'" : "'").ToString();
    }

    /// <param name="obstacle">What is in the way, and how to remove it, in whole sentences.</param>
    public void Add(string obstacle)
    {
        if (++_count <= ListedMax) _listed.Add(obstacle);
    }

    public void ThrowIfAny()
    {
        if (_count == 0) return;

        throw new ImportRefusedException(
            "RaftAkka cannot hold all of it. Change this in etcd, and take a new snapshot:"
            + string.Concat(_listed.Select(obstacle => $"\n- {obstacle}"))
            + (_count > ListedMax ? $"\n- And {_count - ListedMax} more." : ""));
    }
}
