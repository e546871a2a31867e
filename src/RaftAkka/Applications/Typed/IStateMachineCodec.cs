namespace RaftAkka.Typed;

/// <summary>
/// Converts the commands, results, queries, answers and the state of a <see cref="StateMachine{TState,
/// TCommand, TResult}"/> to bytes and back. Servers and clients need the same one. The default is <see
/// cref="JsonStateMachineCodec"/>. Used from several threads at the same time.
/// </summary>
/// <remarks>
/// The bytes outlive the program: they are in the log, in snapshots and in backups. So every version of the
/// application has to decode what earlier versions have encoded. Every value is decoded right after it is
/// encoded, and refused if its public members differ.
/// </remarks>
public interface IStateMachineCodec
{
    /// <summary>
    /// Encodes a command or a query on a client. It should throw for a value that the state machine must not get, such as null
    /// where the type does not allow it.
    /// </summary>
    /// <param name="request">The command or query.</param>
    /// <param name="type">Its declared type, of which <paramref name="request"/> may be a subtype.</param>
    byte[] EncodeRequest(object request, Type type) => Encode(request, type);

    /// <summary>Encodes a result or an answer on a server, or any value for which there is no other method.</summary>
    /// <param name="value">The value.</param>
    /// <param name="type">Its declared type, of which <paramref name="value"/> may be a subtype.</param>
    byte[] Encode(object? value, Type type);

    /// <summary>Decodes a command or a query on a server.</summary>
    /// <remarks>
    /// It must throw if the bytes contain anything that this version of the application does not know. If it
    /// ignored that, an older server would apply another command than a newer one.
    /// </remarks>
    /// <param name="request">The output of <see cref="EncodeRequest"/>. Only valid during the call.</param>
    /// <param name="type">The declared type.</param>
    object? DecodeRequest(ReadOnlySpan<byte> request, Type type);

    /// <summary>Decodes a result or an answer on a client.</summary>
    /// <param name="reply">The output of <see cref="Encode"/>, perhaps from a newer version of the application.</param>
    /// <param name="type">The declared type.</param>
    object? DecodeReply(ReadOnlySpan<byte> reply, Type type);

    /// <summary>
    /// Checks that a snapshot can hold a state of this type. Called when the state machine is created.
    /// </summary>
    /// <exception cref="NotSupportedException">A part of the state would be lost. The message names it.</exception>
    void CheckState(Type type);

    /// <summary>
    /// Writes a state. Equal states must produce equal bytes on every server, so unordered collections have to
    /// be sorted.
    /// </summary>
    void WriteState(Stream destination, object state, Type type);

    /// <summary>Reads a state that <see cref="WriteState"/> has written.</summary>
    /// <exception cref="Exception">
    /// The bytes contain anything that this version of the application does not know, and would lose.
    /// </exception>
    object ReadState(Stream snapshot, Type type);
}
