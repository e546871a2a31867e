using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Sessions;

namespace RaftAkka.Wire;

/// <summary>
/// The limits for the contents of a message. They are checked before anything is allocated, so that untrusted
/// bytes cost at most a small multiple of their own length in memory.
/// </summary>
internal static class WireLimits
{
    /// <summary>
    /// The maximum size of a message in bytes. Akka's <c>maximum-frame-size</c> in <c>reference.conf</c>
    /// (2.25 MiB) also includes 8 KiB for Akka's envelope with the paths of receiver and sender. The largest
    /// entry takes 2.0625 MiB.
    /// </summary>
    public const int MessageBytesMax = FrameBytesMax - 8 * 1024;

    /// <summary>The <c>maximum-frame-size</c> that these limits need, in bytes.</summary>
    public const int FrameBytesMax = 2304 * 1024;

    /// <summary>
    /// The maximum size of a message without entries, commands, queries or results, in bytes.
    /// </summary>
    public const int ControlBytesMax = 64 * 1024;

    /// <summary>The maximum length of a server id, cluster id or group name.</summary>
    public const int NameLengthMax = 64;

    /// <summary>The maximum length of a client's name.</summary>
    public const int ClientNameLengthMax = 128;

    /// <summary>The maximum length of a text for users. The sender truncates longer ones.</summary>
    public const int TextLengthMax = 2048;

    /// <summary>The maximum number of problems in one status. The sender omits the rest.</summary>
    public const int ProblemsMax = 16;

    /// <summary>
    /// The maximum number of commands that a refusal names, so that it remains a small message. The sender omits the rest.
    /// </summary>
    public const int CausesMax = 2048;

    /// <summary>The maximum number of removed servers in a message to a client, which take up to 16 KiB.</summary>
    public const int RemovedMax = 256;

    /// <summary>The most groups that a server names in its status.</summary>
    public const int GroupsMax = 64;

    /// <summary>
    /// The maximum number of results in one message, because more commands do not fit into a batch.
    /// </summary>
    public const int ResultsMax = RecordCodec.PayloadBytesMax / CommandBatch.CommandHeaderBytes;

    /// <summary>
    /// The maximum term, index or other counter. No cluster can reach it by counting; the limit prevents
    /// overflows caused by forged numbers.
    /// </summary>
    public const long NumberMax = 1L << 60;
}
