using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Akka.Serialization;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Entities;
using RaftAkka.Persistence.Json;
using RaftAkka.Settings;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// Decides which commands and answers can travel between nodes. One that is too large, or cannot be
/// serialized, fails even within one node. One that would arrive changed fails only if it travels. All
/// members are thread-safe.
/// </summary>
internal sealed class EntityValues : IExtension
{
    public const string WayOut = $"To send such values anyway, {ReadBackCheck.HowToTurnOff}.";

    private const string CannotAnswer = "The entity has handled the command, but cannot answer.";
    private const string FrameSetting = "akka.remote.dot-netty.tcp.maximum-frame-size";

    // Akka's default, for a test whose system has no Akka.Remote.
    private const long FrameBytesDefault = 128_000;

    // A frame also holds the paths of the sender and the recipient, and the name of the message's type.
    private const long EnvelopeBytes = 1_000;

    private static readonly Registration Id = new();

    private readonly ExtendedActorSystem _system;
    private readonly ChangedValues _changes;
    private readonly ChangedValues _stateChanges;
    private readonly IgnoredMemberWarning _ignored;
    private readonly TypedValueSerializer? _typed;
    private readonly JournalConnection _journal;
    private readonly bool _isOnInHocon;
    private readonly long _bytesMax;
    private readonly ReadBackBudget _localBudget = new(TimeProvider.System);
    private readonly ConcurrentDictionary<Type, bool> _localAnswers = new();

    private EntityValues(ExtendedActorSystem system)
    {
        // A node that only asks may have no journal, whose defaults bring the serializer of replies.
        if (!system.Settings.Config.HasPath("akka.actor.serializers.raft-entity"))
            system.Settings.InjectTopLevelFallback(JournalDefaults.Plugins);

        var config = system.Settings.Config;
        var journal = config.GetString("akka.persistence.journal.plugin") is { Length: > 0 } plugin
            ? plugin
            : JournalDefaults.Journal;
        _system = system;
        Settings = EntitySettings.Read(config);
        Warnings = new EntityWarnings(Logging.GetLogger(system, typeof(EntityRequests)));
        _changes = new ChangedValues(system, ShapeCatalog.Foreign.Of) { OnLeftOut = Warnings.OfLeftOut };
        _stateChanges = new ChangedValues(system, JsonStateMachineCodec.Default.ShapeOf);
        _ignored = new IgnoredMemberWarning(system.Serialization, Warnings);
        _typed = TypedValueSerializer.Of(system);
        _journal = JournalConnection.Of(system, journal);
        var readBack = $"{journal}.{ReadBackCheck.Setting}";
        _isOnInHocon = _journal.IsConfigured || string.IsNullOrEmpty(config.GetString(readBack))
            || config.GetBoolean(readBack);
        _bytesMax = (config.GetByteSize(FrameSetting, null) ?? FrameBytesDefault) - EnvelopeBytes;
    }

    public IActorRefProvider Provider => _system.Provider;

    public EntitySettings Settings { get; }

    public EntityWarnings Warnings { get; }

    /// <summary>The switch of the default journal. One that is not RaftAkka's has it only in HOCON.</summary>
    public bool ReadsBack => _isOnInHocon && _journal.ReadsBack();

    public static EntityValues Of(ActorSystem system) =>
        system.TryGetExtension<EntityValues>(out var known)
            ? known
            : (EntityValues)system.RegisterExtension(Id);

    /// <summary>
    /// Finds what a snapshot loses. A private field may be only a cache, which is no reason to fail a
    /// request. Here it counts, because a needless doubt only costs a replay.
    /// </summary>
    public string? FindChange(object state, SerializedSnapshot snapshot) =>
        ReadsBack ? _stateChanges.Find(state, snapshot.Serializer, snapshot.Payload) : null;

    /// <returns>Its bytes, and what the way between nodes would change, or else null.</returns>
    /// <exception cref="EntityException">The command cannot travel at all.</exception>
    public (SerializedCommand Serialized, string? Change) CheckCommand(object command)
    {
        var (serializer, bytes) = Serialize(command, EntityFailure.Rejected, "The command was not sent.");
        var change = FindChange(command, serializer, bytes);
        if (change is not null) Warnings.OfChangedMessage(ChangedValues.ContentOf(command).GetType(), change);
        _ignored.Check(ChangedValues.ContentOf(command));
        return (new SerializedCommand(serializer, bytes), change);
    }

    /// <exception cref="EntityException">The answer could not travel at all.</exception>
    public void CheckLocalAnswer(object? answer)
    {
        if (answer is null) throw NullAnswer();

        // This read only serves a warning, so it is skipped under load, except for the first of each type.
        var (serializer, bytes) = Serialize(answer, EntityFailure.Faulted, CannotAnswer);
        var type = ChangedValues.ContentOf(answer).GetType();
        if (serializer is not TypedValueSerializer
            && (_localAnswers.TryAdd(type, true) || _localBudget.TrySpend(bytes.Length))
            && FindChange(answer, serializer, bytes) is { } change)
            Warnings.OfChangedMessage(type, change);
    }

    /// <exception cref="EntityException">The answer would not arrive as it is.</exception>
    public SerializedAnswer SerializeAnswer(object? answer)
    {
        if (answer is null) throw NullAnswer();

        var (serializer, bytes) = Serialize(answer, EntityFailure.Faulted, CannotAnswer);
        if (FindChange(answer, serializer, bytes) is { } change)
            throw new EntityException(EntityFailure.Faulted, $"{CannotAnswer} {change} {WayOut}");

        var manifest = Serialization.ManifestFor(serializer, answer);
        return new SerializedAnswer(serializer.Identifier, manifest ?? "", bytes);
    }

    /// <summary>Only a warning, because the rest of the frame may be smaller than its allowance.</summary>
    public void CheckSizeWithIds(object value, int bytes, int idBytes)
    {
        if (bytes + idBytes > _bytesMax)
            Warnings.OfFullFrame(
                value.GetType(),
                $"It has {bytes} bytes, and travels with {idBytes} bytes of ids. Akka.Remote carries about "
                + $"{_bytesMax}. Make it smaller, or raise {FrameSetting} on all nodes.");
    }

    /// <exception cref="EntityException">This node cannot read it.</exception>
    public object Read(SerializedAnswer answer)
    {
        try
        {
            return answer.SerializerId == TypedValueSerializer.Id && _typed is not null
                ? _typed.ReadAnswer(answer.Bytes, answer.Manifest)
                : _system.Serialization.Deserialize(answer.Bytes, answer.SerializerId, answer.Manifest);
        }
        catch (Exception e)
        {
            throw new EntityException(
                EntityFailure.Faulted,
                "The entity has handled the command, but this node cannot read its answer: "
                + FailureAnswers.Reason(e));
        }
    }

    private string? FindChange(object value, Serializer serializer, byte[] bytes) =>
        ReadsBack ? _changes.Find(value, serializer, bytes) : null;

    private static EntityException NullAnswer() => new(
        EntityFailure.Faulted,
        $"{CannotAnswer} Its answer is null, which Akka cannot send. Answer with a record, or call "
        + "RefuseCommand.");

    private (Serializer Serializer, byte[] Bytes) Serialize(object value, EntityFailure kind, string outcome)
    {
        byte[] bytes;
        try
        {
            bytes = _system.Serialization.Serialize(value);
        }
        catch (Exception e)
        {
            var cure = e is Newtonsoft.Json.JsonException ? $" {ChangedValues.Cure}" : "";
            throw Failure($"cannot be serialized for another node: {MessageText.Line(e.Message)}{cure}");
        }

        if (bytes.Length > _bytesMax)
            throw Failure(
                $"has {bytes.Length} bytes, and Akka.Remote carries {_bytesMax} between nodes. Make it "
                + $"smaller, or raise {FrameSetting} on all nodes.");

        return (_system.Serialization.FindSerializerFor(value), bytes);

        EntityException Failure(string fact) =>
            new(kind, $"{outcome} Its {value.GetType().Display()} {fact}");
    }

    private sealed class Registration : ExtensionIdProvider<EntityValues>
    {
        public override EntityValues CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
