namespace RaftAkka.Protocol.Entries;

/// <summary>
/// The kind of a log entry. The numbers are part of the wire and disk formats and are never reused. A server
/// stops at an unknown kind: without the entry its state would differ from the others'.
/// </summary>
internal enum EntryKind : byte
{
    /// <summary>No effect. A new leader's first entry, which also commits all earlier entries (§8).</summary>
    NoOp = 1,

    /// <summary>
    /// Registers a client session without a token, in logs from before tokens existed. No longer written.
    /// </summary>
    RegisterSession = 2,

    /// <summary>A client's batch of commands: see <c>CommandBatch</c>.</summary>
    Commands = 3,

    /// <summary>
    /// Has no effect on the state: see <c>LoggedDigest</c>. Before reads bypassed the log, this number was
    /// used for queries, so releases before 0.9.0 accept any payload, and ignore it.
    /// </summary>
    Digest = 4,

    /// <summary>The members of the cluster from this entry on: see <c>Configuration</c>.</summary>
    Configuration = 5,

    /// <summary>
    /// Advances the cluster time and expires unused sessions: see <c>ClockTick</c>.
    /// </summary>
    Clock = 6,

    /// <summary>Registers a client session, whose id is the entry's index: see <c>SessionOpening</c>.</summary>
    OpenSession = 7,

    /// <summary>Closes the session of a client that has disconnected: see <c>SessionClosing</c>.</summary>
    CloseSession = 8,

    /// <summary>A command of the leader itself to the state machine: see <c>LeaderCommand</c>.</summary>
    LeaderCommand = 9,
}
