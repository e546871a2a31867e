namespace RaftAkka.Protocol.Sessions;

internal sealed partial class SessionTable
{
    private sealed class Session(
        SessionId id, SessionOwner owner, object writer, SequenceNumber acknowledged, PendingResults results)
    {
        public SessionId Id { get; } = id;

        public SessionOwner Owner { get; } = owner;

        public SequenceNumber Acknowledged { get; private set; } = acknowledged;

        /// <summary>The unacknowledged results.</summary>
        public PendingResults Results { get; } = results;

        /// <summary>
        /// Copy-on-write: returns this session if the given writer owns it, and otherwise a copy.
        /// </summary>
        public Session WritableBy(object other) => ReferenceEquals(writer, other)
            ? this
            : new Session(Id, Owner, other, Acknowledged, new PendingResults(Results));

        public void Acknowledge(SequenceNumber through)
        {
            if (through <= Acknowledged) return;

            Results.ForgetThrough(through.Value);
            Acknowledged = through;
        }

        public CommandResult Execute(Command command, IStateMachine machine, in CommittedCommand shared)
        {
            var sequence = command.Sequence;
            if (Results.Find(sequence.Value, out var at))
                return new CommandResult(sequence, CommandStatus.Done, Results[at].Result);
            if (sequence <= Acknowledged)
                return new CommandResult(sequence, CommandStatus.AlreadyAcknowledged, default);

            var bytes = shared.IsFromFirstRelease ? Results.PayloadBytes : Results.Bytes;
            if (Results.Count >= ResultsMax || bytes >= ResultBytesMax)
                return new CommandResult(sequence, CommandStatus.TooManyUnacknowledged, default);

            var result = machine.Apply(shared with { Sequence = sequence, Body = command.Body });
            Results.Insert(at, sequence.Value, result);
            return new CommandResult(sequence, CommandStatus.Done, result);
        }
    }
}
