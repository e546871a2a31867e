using System.Collections.Concurrent;
using Akka.Event;
using RaftAkka.Cluster.ValueChecks;
using RaftAkka.Persistence.Calls;
using RaftAkka.Telemetry;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Entities;

/// <summary>The warnings that concern a type, and so appear once for each. It is thread-safe.</summary>
internal sealed class EntityWarnings(ILoggingAdapter log)
{
    private const string CopyCure = "Give the event or message its own copy, such as State.Items.ToList().";

    private readonly ConcurrentDictionary<(Type Subject, string Template), bool> _logged = new();

    public DoubtfulEvents DoubtfulEvents { get; } = new(log);

    public void OfChangedMessage(Type message, string change) => Once(
        LogId.ChangedInTransit, message, change,
        "A {0} would arrive changed on another node, so its requests fail between nodes. {1} "
        + EntityValues.WayOut);

    public void OfChangedSnapshot(Type state, string change) => Once(
        LogId.SnapshotsUnused, state, change,
        "A snapshot does not bring a {0} back, so such an entity replays all its events at each start. {1} "
        + $"To use such snapshots anyway, {ReadBackCheck.HowToTurnOff}.");

    public void OfOtherSnapshotStore(Type state, string plugin) => Once(
        LogId.SnapshotUnconfirmed, state, plugin,
        "The snapshot store {1} cannot record the shape of a {0}, so its entities trust each snapshot. After "
        + "a change of that type or of Apply, delete the snapshots, or use RaftAkka's snapshot store.");

    public void OfWriteWithoutId(Type message, string persistenceId) => Once(
        LogId.WriteWithoutKey, message, persistenceId,
        "A {0} without a sender has made the entity \"{1}\" store events, after a command with an id was "
        + "left without an Answer. If those are that command's events, they lack its id, and a repetition "
        + "stores them again. Keep the sender, as PipeTo(Self, Sender) does.");

    public void OfAnswerBeforeWrite(Type entity, Type command) => Once(
        LogId.AnswerBeforeWrite, entity, command.Display(),
        "The entity class {0} has answered a {1}, and stores events after that answer has left. If the write "
        + "fails, the caller has already heard of a success. Call Answer after Store, or give Store the "
        + "answer.");

    public void OfRestoredValue(Type value) => Once(
        LogId.ChangedByApply, value, CopyCure,
        "A part of a {0} was overwritten or removed while Apply ran. It is stored as it was at the call of "
        + "Store. If Apply reads that part after changing it, a replay gives another state. {1}");

    public void OfUnrestoredValue(Type value, string reason) => Once(
        LogId.ChangedByApply, value, reason,
        "A part of a {0} was overwritten or removed while Apply ran, and is stored with that change. {1} "
        + CopyCure);

    public void OfLateQuery(Type entity, Type command) => Once(
        LogId.ChangedByApply, entity, command.Display(),
        "For a {1}, the entity class {0} has given Store a LINQ query of messages or reminders. Such a query "
        + "runs after Apply, so it lacks the items that Apply removes from a mutable state. To run it "
        + "before, call ToList.");

    public void OfUnusedMessage(Type entity, Type message) => Once(
        LogId.MessageNotSent, entity, message.Display(),
        "The entity class {0} has made a {1} with Send, and its handler has ended without using the result. "
        + "Send alone sends nothing. Write Store(newEvent, Send(recipient, message)).");

    public void OfBypassedRecover(Type entity, Type stored) => Once(
        LogId.RecoverMissesEvents, entity, stored.Display(),
        "The entity class {0} has a Recover handler for {1}, and none for SnapshotOffer. The entity takes "
        + "snapshots, and that handler does not get the events before the last one. Keep the fact in the "
        + "state, and read it in Recover<RecoveryCompleted>.");

    public void OfLeftOut(Type message, string member) => Once(
        LogId.MemberNotSent, message, member,
        "A {0} has a value in {1}, which its serializer leaves out. A receiver on the same instance gets "
        + "that value, and one on another instance does not. If the receiver needs it, use a public member "
        + "that is not ignored, or a separate record for the message.");

    public void OfFullFrame(Type message, string sizes) => Once(
        LogId.FrameNearlyFull, message, sizes,
        "A {0} may not reach another instance, and its request then times out. {1}");

    private void Once(LogId id, Type subject, string fact, string template)
    {
        if (_logged.TryAdd((subject, template), true)) log.Warning(id, template, subject.Display(), fact);
    }
}
