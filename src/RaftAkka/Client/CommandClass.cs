namespace RaftAkka.Client;

/// <summary>
/// The class of a typed command whose bytes do not name it. A state machine would accept any class with the
/// same members as its own command class, so the client compares the names before it sends the command to a
/// leader.
/// </summary>
/// <param name="names">The name of the class, and then those of its bases and interfaces.</param>
internal sealed class CommandClass(string[] names)
{
    /// <summary>Says why a machine must not get the command; null if it may.</summary>
    /// <param name="expected">
    /// The machine's type of commands; null if the leader has not reported one.
    /// </param>
    public string? RefusalFor(string? expected) => expected is null || names.Contains(expected)
        ? null
        : $"The command is a {names[0]}, but the state machine's commands are of type {expected}. The "
            + "command was not sent. If these are different commands, give them an abstract base type, and "
            + "declare that in the machine and its clients. If the class was only renamed or copied, give it "
            + $"[StoredName(\"{expected}\")].";
}

/// <summary>A client that learns the state machine's type of commands from its leader.</summary>
internal interface IChecksCommandClass
{
    /// <summary>Executes a command, unless the leader's machine expects a different command type.</summary>
    Task<ReadOnlyMemory<byte>> ExecuteAsync(
        ReadOnlyMemory<byte> command, CommandClass sent, TimeSpan? timeout, CommandOrder? order,
        CancellationToken cancellationToken);
}
