using Akka.Actor;
using RaftAkka.Actors;
using RaftAkka.Client;
using RaftAkka.TestKit.Engine;
using RaftAkka.Typed;

namespace RaftAkka.TestKit.Tests;

/// <summary>The client actor under all faults of the simulator.</summary>
public sealed class SenderOrderTests
{
    [Fact]
    public void Each_request_gets_one_reply_and_takes_effect_in_the_order_of_its_sender()
    {
        var options = new SimulationOptions { Seeds = Sweep.Of(whole: 500, part: 4) };

        var report = Simulator.Run(() => new Dispenser(), AddSenders, options);

        Assert.True(report.Elections > report.Seeds && report.UnknownOutcomes > 0, $"too calm: {report}");
    }

    private static void AddSenders(SimulatedCluster<Dispenser> cluster)
    {
        var host = new Host(cluster.World.Loop, "application");
        Customer[] customers = [new(cluster, host), new(cluster, host)];
        IActorRef? client = null;
        cluster.AddUsers(1, async user =>
        {
            var props = StateMachineClientActor.Props<Draw, long>(user.Client);
            client ??= host.Run(() => host.System.ActorOf(props));

            // The pauses spread a sender's open commands over several batches.
            for (var left = user.Pick(5, 40); left > 0; left--)
            {
                var timeout = TimeSpan.FromSeconds(user.Pick(0.3, 5, 5, 30));
                user.Pick(customers).Send(
                    client, user.Random.Next(12) == 0 ? new Drawn() : new Draw(), timeout);
                await user.DelayAsync(TimeSpan.FromMilliseconds(user.Pick(0, 0.1, 1, 30)));
            }

            while (customers.Any(customer => customer.Waits))
                await user.DelayAsync(TimeSpan.FromSeconds(0.02));
        });
        cluster.AtEnd(
            "a refused command is never applied",
            machine => machine.State <= customers.Sum(customer => customer.MayHaveDrawn));
    }

    public sealed record Draw;

    public sealed record Drawn : IQuery<long>;

    /// <summary>Hands out rising numbers, so a result shows when its command was applied.</summary>
    private sealed class Dispenser() : StateMachine<long, Draw, long>(0), IQueryHandler<Drawn, long>
    {
        public override long Apply(Draw command, CommandContext context) => ++State;

        public long Query(Drawn query) => State;
    }

    private sealed class Customer(SimulatedCluster<Dispenser> cluster, Host host)
    {
        private readonly Queue<object> _open = [];
        private IActorRef? _self;
        private long _lastDrawn, _highest;

        public bool Waits => _open.Count > 0;

        public long MayHaveDrawn { get; private set; }

        public void Send(IActorRef client, object request, TimeSpan timeout) => host.Run(() =>
        {
            _self ??= host.System.ActorOf(Props.Create(() => new Receiver(this)));
            _open.Enqueue(request);
            client.Tell(new RaftRequest(request, Correlation: request) { Timeout = timeout }, _self);
        });

        public void OnReply(RaftReply reply)
        {
            cluster.Require(
                "one reply each, in order", _open.TryDequeue(out var sent) && sent == reply.Correlation);
            if (sent is Draw && reply.Message is not Status.Failure { Cause: CommandNotAppliedException })
                MayHaveDrawn++;
            if (reply.Message is not long number) return;

            var facts = $"{sent} returned {number} after {_highest}";
            cluster.Require("sender order", sent is Draw ? number > _highest : number >= _lastDrawn, facts);
            _highest = Math.Max(_highest, number);
            if (sent is Draw) _lastDrawn = number;
        }
    }

    private sealed class Receiver(Customer customer) : UntypedActor
    {
        protected override void OnReceive(object message) => customer.OnReply((RaftReply)message);
    }
}
