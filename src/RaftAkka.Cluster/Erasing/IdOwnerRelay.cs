using Akka.Actor;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;

namespace RaftAkka.Cluster.Erasing;

/// <summary>What the instances know about the sharded entities that have a persistence id.</summary>
/// <param name="Running">These run, and have recovered with the id.</param>
/// <param name="Candidates">These would have it, if they are named like others of their regions.</param>
internal sealed record IdOwners(List<EntityRecipient> Running, List<EntityRecipient> Candidates);

/// <summary>Lets the erase of an aggregate learn whether an entity of any instance has its id.</summary>
/// <remarks>
/// The request is the persistence id. The answer has a line for each list of <see cref="IdOwners"/>, with the
/// escaped region and id of each entity as words.
/// </remarks>
internal sealed class IdOwnerRelay(JournalConnection journal) : UntypedActor
{
    private const string Name = "raft-id-owners";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    public static void Start(ExtendedActorSystem system, JournalConnection journal) =>
        system.SystemActorOf(Props.Create<IdOwnerRelay>(journal).WithDeploy(Deploy.Local), Name);

    /// <summary>Leaves out an instance that does not answer.</summary>
    public static async Task<IdOwners> AskAllAsync(
        ActorSystem system, JournalConnection journal, string id, CancellationToken token)
    {
        var others = await Task.WhenAll(OtherNodes.Ask(system, Name, id, Timeout)).WaitAsync(token)
            .ConfigureAwait(false);
        var answers = others.OfType<string>().Append(Answer(journal, id)).ToList();
        return new IdOwners(Collect(line: 0), Collect(line: 1));

        List<EntityRecipient> Collect(int line) =>
            [.. answers.SelectMany(one => Decode(one.Split('\n')[line]))];
    }

    protected override void OnReceive(object message)
    {
        if (message is string id) Sender.Tell(Answer(journal, id));
        else Unhandled(message);
    }

    private static string Answer(JournalConnection journal, string id) =>
        $"{Encode(journal.Erases.FindRunning(id))}\n{Encode(journal.SharedPrefixes.CandidatesFor(id))}";

    private static string Encode(IEnumerable<EntityRecipient> entities) => string.Join(
        ' ',
        entities.SelectMany(one => (string[])[one.ShardType, one.EntityId]).Select(Uri.EscapeDataString));

    private static IEnumerable<EntityRecipient> Decode(string line) =>
        line.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(word => Uri.UnescapeDataString(word))
            .Chunk(2).Select(pair => new EntityRecipient(pair[0], pair[1]));
}
