using System.Globalization;
using Akka.Actor;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Handling;

namespace RaftAkka.Cluster.Projections;

/// <summary>Tells other instances whether a projection of this instance handles a class.</summary>
/// <remarks>
/// Both messages are strings, which need no serializer of ours. The question is the projection's name, the
/// serializer's id and the stored name, with spaces between them. The answer is one of two words, or has
/// lines: a <see cref="TypeInterest"/>, and then the listed types. An instance of 0.8.0 with headers only
/// becomes ready if every member has this actor, so its name must stay.
/// </remarks>
internal sealed class InterestActor(OwnInterests own) : UntypedActor
{
    public const string Name = "raft-event-types";

    private const string Starting = "Starting";
    private const string NotRunning = "NotRunning";

    public static void Start(ExtendedActorSystem system, OwnInterests own) =>
        system.SystemActorOf(Props.Create<InterestActor>(own).WithDeploy(Deploy.Local), Name);

    public static ActorPath PathOf(Address instance) => new RootActorPath(instance) / "system" / Name;

    /// <exception cref="AskTimeoutException">The instance has not answered.</exception>
    public static async Task<InterestAnswer> AskAsync(
        IActorRef actor, string projection, StoredType stored, TimeSpan timeout, CancellationToken stop)
    {
        var question =
            string.Create(CultureInfo.InvariantCulture, $"{projection} {stored.Serializer} {stored.Name}");
        var lines = (await actor.Ask<string>(question, timeout, stop).ConfigureAwait(false)).Split('\n');
        return lines[0] switch
        {
            Starting => new InterestAnswer.Starting(),
            NotRunning => new InterestAnswer.NotRunning(),
            var interest => new InterestAnswer.Running(Enum.Parse<TypeInterest>(interest), lines[1..]),
        };
    }

    protected override void OnReceive(object message)
    {
        if (message is string question && question.Split(' ', 3) is [var projection, var number, var name]
            && int.TryParse(number, CultureInfo.InvariantCulture, out var serializer))
            Sender.Tell(TextOf(own.Answer(projection, new(serializer, name))));
        else
            Unhandled(message);
    }

    private static string TextOf(InterestAnswer answer) => answer switch
    {
        InterestAnswer.Running running => $"{running.Interest}\n{string.Join('\n', running.Listed)}",
        InterestAnswer.Starting => Starting,
        _ => NotRunning,
    };
}
