using System.Globalization;
using Akka.Actor;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Handling;

namespace RaftAkka.Cluster.Projections;

/// <summary>Tells other instances whether one projection of this instance handles a class.</summary>
/// <remarks>
/// Both messages are strings, which need no serializer of ours. The question is the serializer's id, a space
/// and the stored name. The answer has lines: a <see cref="TypeInterest"/>, and then the listed types.
/// </remarks>
internal sealed class InterestActor(EventTypeFilter types) : UntypedActor
{
    private const string NamePrefix = "raft-event-types-";

    public static void Start(ExtendedActorSystem system, string projection, EventTypeFilter types) =>
        system.SystemActorOf(
            Props.Create<InterestActor>(types).WithDeploy(Deploy.Local), NamePrefix + projection);

    public static ActorPath PathOf(Address instance, string projection) =>
        new RootActorPath(instance) / "system" / (NamePrefix + projection);

    /// <exception cref="AskTimeoutException">The instance has not answered.</exception>
    public static async Task<(TypeInterest Interest, string[] Listed)> AskAsync(
        IActorRef actor, StoredType stored, TimeSpan timeout, CancellationToken stop)
    {
        var question = string.Create(CultureInfo.InvariantCulture, $"{stored.Serializer} {stored.Name}");
        var lines = (await actor.Ask<string>(question, timeout, stop).ConfigureAwait(false)).Split('\n');
        return (Enum.Parse<TypeInterest>(lines[0]), lines[1..]);
    }

    protected override void OnReceive(object message)
    {
        if (message is string question && question.Split(' ', 2) is [var number, var name]
            && int.TryParse(number, CultureInfo.InvariantCulture, out var serializer))
            Sender.Tell($"{types.InterestIn(new(serializer, name))}\n{string.Join('\n', types.ListedNames)}");
        else
            Unhandled(message);
    }
}
