namespace RaftAkka.Protocol;

/// <summary>
/// What a server's release of RaftAkka can do. Each level includes the lower ones. The numbers are part of
/// the wire format, and a later release may send a higher one.
/// </summary>
internal enum ReleaseLevel : byte
{
    /// <summary>The server has not reported its level.</summary>
    Unknown = 0,

    /// <summary>Release 0.1.0.</summary>
    V010 = 1,

    /// <summary>Release 0.1.1, whose followers report what they have applied.</summary>
    V011 = 2,

    /// <summary>Release 0.2.0, which compares states, limits their memory, and has endpoints.</summary>
    V020 = 3,

    /// <summary>Release 0.3.0, the first that sends its level.</summary>
    V030 = 4,

    /// <summary>This release, whose endpoints notice new rights without a new secret.</summary>
    Current = 5,
}
