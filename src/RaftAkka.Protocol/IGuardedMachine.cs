namespace RaftAkka.Protocol;

/// <summary>A state machine that knows who may send which of its requests. Thread-safe.</summary>
internal interface IGuardedMachine
{
    /// <summary>
    /// The default for <c>raft.tls.key-policy</c>. Commands that this policy reserves for administrators stay
    /// reserved even if another policy is configured.
    /// </summary>
    IKeyPolicy Policy { get; }

    /// <summary>Whether its data needs a password.</summary>
    bool RequiresLogin { get; }

    /// <summary>
    /// The error for a client at a port without TLS while a password is needed, without a final period.
    /// </summary>
    string LoginRefusal { get; }
}
