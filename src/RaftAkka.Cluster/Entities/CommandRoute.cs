using Akka.Actor;
using Akka.Cluster.Sharding;
using RaftAkka.AkkaInternals;
using RaftAkka.Cluster.AkkaInternals;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Entities;
using RaftAkka.Settings;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// Tries a command on the extractor of its region, before the region gets it. A region drops a message
/// without an entity id, and restarts if its extractor throws.
/// </summary>
internal sealed class CommandRoute
{
    private const string IdRemedy =
        "For a command with an id, let it compute the shard from the entity id alone, and let EntityMessage "
        + "pass unknown messages on as they are.";

    private const string ShardRemedy =
        "Use another entity id, or let ShardId handle this one without changing the shard of any other.";

    private readonly object _command;
    private readonly IMessageExtractor? _extractor;

    // Null if the command goes straight to its entity.
    private readonly string? _entityId;

    /// <exception cref="EntityException">The region could not route the command.</exception>
    public CommandRoute(IActorRef region, object command)
    {
        _command = command;
        _extractor = EntityRoute.ExtractorOf(region);
        _entityId = (command as ShardingEnvelope)?.EntityId;
        if (_extractor is null) return;

        if (_entityId is null)
        {
            const string Remedy = "Correct the command or the extractor.";
            _entityId = Try(() => _extractor.EntityId(command), Remedy);
            if (string.IsNullOrEmpty(_entityId)) throw Unsent("gives no entity id", Remedy);
        }

        // A TestRegion has no shards, so its extractor need not compute any.
        if (ActorTree.PropsOf(region)?.Type == ClusterTypes.Region)
            Try(() => _extractor.ShardId(_entityId, command), ShardRemedy);
    }

    /// <summary>The command as its entity gets it.</summary>
    public object Delivered
    {
        get
        {
            var content = _command is ShardingEnvelope envelope ? envelope.Message : _command;
            return _extractor?.EntityMessage(content) ?? content;
        }
    }

    /// <summary>Makes a message take the command's way. Another shard would start a second entity.</summary>
    /// <exception cref="EntityException">The extractor would not let it.</exception>
    public object Address(EntityMessage message)
    {
        if (_entityId is null) return message;

        var envelope = new ShardingEnvelope(_entityId, message);
        return _extractor is null || Try(RoutesAlike, IdRemedy)
            ? envelope
            : throw Unsent("does not route a ShardingEnvelope as it does", IdRemedy);

        bool RoutesAlike() =>
            _extractor.ShardId(_entityId, envelope) == _extractor.ShardId(_entityId, _command)
            && ReferenceEquals(_extractor.EntityMessage(message), message);
    }

    private T Try<T>(Func<T> extract, string remedy)
    {
        try
        {
            return extract();
        }
        catch (Exception e)
        {
            throw Unsent($"throws {e.GetType().Name} ({MessageText.Line(e.Message)})", remedy);
        }
    }

    private EntityException Unsent(string fact, string remedy) => new(
        EntityFailure.Rejected,
        $"The command was not sent. The region's extractor {fact} for this {_command.GetType().Display()}. "
        + remedy);
}
