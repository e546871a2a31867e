namespace RaftAkka.Log;

/// <summary>
/// The server cannot start or continue with the files of a log: they are damaged, incomplete, another
/// server's, or of an unknown format. The message says which of these it is, and what to do.
/// </summary>
/// <param name="message">The problem, and what to do.</param>
/// <param name="isForeign">
/// Whether the files are valid but belong to another server, which is a configuration mistake.
/// </param>
internal sealed class UnusableLogException(string message, bool isForeign = false) : Exception(message)
{
    /// <summary>An error whose <see cref="Facts"/> a server that continues can report alone.</summary>
    public UnusableLogException(string node, string facts, string consequences, bool isForeign = false)
        : this($"{node}: {facts}\n{consequences}", isForeign) => Facts = facts;

    /// <summary>What was found.</summary>
    public string Facts { get => field ?? Damage?.Facts ?? Message; }

    /// <summary>Whether the files are valid but belong to another server, which is a configuration mistake.</summary>
    public bool IsForeign { get; } = isForeign;

    /// <summary>What the server's own log has lost; null if the problem is another one.</summary>
    public FoundDamage? Damage { get; init; }

    /// <summary>Whether the server's own log has provably lost data, so that it has to rejoin its cluster.</summary>
    public bool IsDamage => Damage is not null;

    /// <summary>The server to which a foreign log belongs; otherwise null.</summary>
    public LogIdentity? Owner { get; init; }
}
