using System.Text;
using Akka.Actor;
using Akka.Event;
using RaftAkka.Client;
using RaftAkka.Client.Connections;
using RaftAkka.Hosts;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Peers;
using RaftAkka.Settings;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Worlds;
using RaftAkka.Wire;

namespace RaftAkka.Simulation.Operating;

/// <summary>
/// A client's process in a site. It runs the product's actors for writes and for the tool's commands.
/// </summary>
internal sealed class SiteClient : IServers
{
    private readonly ClusterSite _site;
    private readonly Host _host;

    public SiteClient(ClusterSite site, string kind)
    {
        _site = site;
        var name = site.Center.NewName($"{site.Name}-{kind}");
        _host = new Host(World.Loop, name)
        {
            Handling = (owner, message) => World.OnHandling(name, owner, message),
        };
        _host.Listen(news => OnError((Error)news), typeof(Error));
    }

    public string Name => _host.Name;

    private DataCenter Center => _site.Center;

    private World World => Center.World;

    public ICanTell At(string address) => new Server(this, address);

    /// <summary><c>raftakka status</c>.</summary>
    public ClusterStatus Status(IReadOnlyList<string> seeds)
    {
        var call = new StatusCall(TimeSpan.FromMilliseconds(600)) { AsksAllSeeds = true };
        Run(call, StatusCollector.Props(call, SettingsWith(seeds), this, members: []));
        return call.Outcome.Result;
    }

    /// <summary><c>raftakka init</c>.</summary>
    public void Init(string seed)
    {
        var call = new InitCall(TimeSpan.FromSeconds(3));
        Run(call, InitRequest.Props(call, SettingsWith([seed]), this));
    }

    /// <summary><c>raftakka member remove</c>.</summary>
    public void Remove(ServerId member)
    {
        var call = new MembersCall([new MemberChange.Remove(member)], TimeSpan.FromSeconds(2));
        Run(call, MembershipRequest.Props(call, SettingsWith(_site.Seeds), this, _site.Seeds));
    }

    /// <summary>Writes new keys one after the other, as a new client, until a write fails.</summary>
    /// <returns>The keys whose writes were acknowledged.</returns>
    public List<string> Put(IReadOnlyList<string> seeds, int count, double seconds)
    {
        var (client, submissions) = Connect(seeds);
        List<string> keys = [];
        while (keys.Count < count)
        {
            var (key, call) = Submit(client, submissions, seconds);
            Center.Await(() => call.Outcome.IsCompleted, seconds + 1);
            if (!call.Outcome.IsCompletedSuccessfully) break;

            keys.Add(key);
            Center.AcknowledgedWrites++;
        }

        _host.Run(() => _host.System.Stop(client));
        return keys;
    }

    /// <summary>Writes in the background until the process ends, and notes the acknowledged writes.</summary>
    public void KeepWriting()
    {
        var (client, submissions) = Connect(_site.Seeds);
        var (key, call) = Submit(client, submissions, seconds: 5);
        LookLater();

        void LookLater() => World.Loop.Agenda.Plan(Center.Now + TimeSpan.FromMilliseconds(300), _host, () =>
        {
            if (call.Outcome.IsCompletedSuccessfully)
            {
                _site.Acknowledged.Add(key);
                Center.AcknowledgedWrites++;
            }

            if (call.Outcome.IsCompleted) (key, call) = Submit(client, submissions, seconds: 5);
            LookLater();
        });
    }

    /// <summary>Connects a new client, and returns the function that submits its calls.</summary>
    public Action<ClientCall> Open(IReadOnlyList<string> seeds)
    {
        var (client, submissions) = Connect(seeds);
        return call => _host.Run(() => submissions.Submit(call, () => client));
    }

    public void End()
    {
        _host.Kill();
        World.Remoting.Forget(_host);
    }

    private (IActorRef Client, SubmissionQueue Submissions) Connect(IReadOnlyList<string> seeds)
    {
        var (name, submissions) = (Center.NewName("client"), new SubmissionQueue());
        var props = RaftClientActor.Props(
            SettingsWith(seeds), this, name, new Random(Center.Dice.Below(int.MaxValue)),
            () => new SessionToken(Center.Dice.Next(), Center.Dice.Next() | 1), submissions);
        return (_host.Run(() => _host.System.ActorOf(props, name)), submissions);
    }

    private (string Key, ClientCall Call) Submit(
        IActorRef client, SubmissionQueue submissions, double seconds)
    {
        var key = Center.NewName("key");
        var put = Request.Put(Encoding.UTF8.GetBytes(key), new byte[200]);
        var call = new ClientCall(ClientCallKind.Command, put, TimeSpan.FromSeconds(seconds));
        _host.Run(() => submissions.Submit(call, () => client));
        return (key, call);
    }

    private void Run<T>(AdminCall<T> call, Props request)
    {
        _host.Run(() => _host.System.ActorOf(request, Center.NewName("request")));
        var hasEnded = Center.Await(() => call.Outcome.IsCompleted, call.Timeout.TotalSeconds + 10);
        Center.Require(hasEnded, "a command ends", () => $"{call.GetType().Name} outlasts its timeout");
        if (call.Outcome.Exception?.InnerException is { } failure)
            World.Events.Add(_host.Name, "fails:", failure);
    }

    private RaftClientSettings SettingsWith(IReadOnlyList<string> seeds) =>
        new() { Cluster = _site.Cluster, Group = World.Group, Seeds = seeds };

    private void OnError(Error error)
    {
        if (error.Cause is not null) World.OnActorFailed(_host.Name, error.Cause);
    }

    private void Send(string address, object message, IActorRef sender)
    {
        if (!_host.IsAlive || Center.At(address) is not { } to) return;

        World.Violations.Require(
            to.Site == _site, OperatorPromises.CopyIsApart, $"{_host.Name} is led to {to.Name}");
        RaftHost.Of(_host.System).Dials.Record(
            MemberAddresses.ToAkka(address, HostConfig.SystemName),
            to.Host is null ? new DialFailure(DialFailure.Refused, IsOfTls: false) : null);
        World.Remoting.Send(_host, to.Name, () => to.Receiver(RaftNode.SessionsName), message, sender);
    }

    private sealed class Server(SiteClient client, string address) : ICanTell
    {
        public void Tell(object message, IActorRef sender) => client.Send(address, message, sender);
    }
}
