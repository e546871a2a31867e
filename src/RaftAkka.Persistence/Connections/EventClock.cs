using Akka.Actor;
using RaftAkka.Hosting.Runtime;

namespace RaftAkka.Persistence.Connections;

/// <summary>
/// The system's clock for the timestamps of new events, or the test kit's while that is ahead. The kit's
/// clock stands still, so a test that never moves it would otherwise get timestamps from its past.
/// </summary>
internal sealed class EventClock(ActorSystem system) : TimeProvider
{
    private readonly NodeRuntime _node = NodeRuntime.Of(system);

    public override DateTimeOffset GetUtcNow()
    {
        var now = base.GetUtcNow();
        return _node.Find<ITestEnvironment>()?.Now is { } ofTest && ofTest > now ? ofTest : now;
    }
}
