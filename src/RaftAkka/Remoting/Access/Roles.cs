namespace RaftAkka.Access;

/// <summary>What the owner of a certificate may do. The names in <c>raft.tls.access</c> are the same, in lower case.</summary>
[Flags]
internal enum Roles
{
    None = 0,

    /// <summary>To be a server of the cluster: to replicate the log and to vote.</summary>
    Peer = 1,

    /// <summary>
    /// To change members, transfer leadership, and take snapshots and backups, and to send commands for the whole state machine.
    /// </summary>
    Admin = 2,

    /// <summary>To send all other commands.</summary>
    Write = 4,

    /// <summary>To send queries.</summary>
    Read = 8,

    /// <summary>To register a session and send commands with it. Each command then needs one of the two.</summary>
    Command = Admin | Write,

    /// <summary>To connect as a client, and to ask for status and members: any of its roles is enough.</summary>
    Client = Admin | Write | Read,
}
