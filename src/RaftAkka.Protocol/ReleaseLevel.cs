namespace RaftAkka.Protocol;

/// <summary>
/// What a server's release of RaftAkka can do. Each level includes the lower ones. The numbers are part of
/// the wire format: releases up to 0.3.0 send a lower one or none, and a later release may send a higher one.
/// </summary>
internal enum ReleaseLevel : byte
{
    /// <summary>The server has not reported its level.</summary>
    Unknown = 0,

    /// <summary>Release 0.8.0, the oldest supported peer. Releases from 0.4.0 on send it, too.</summary>
    V080 = 5,

    /// <summary>Release 0.9.0.</summary>
    Current = 6,
}
