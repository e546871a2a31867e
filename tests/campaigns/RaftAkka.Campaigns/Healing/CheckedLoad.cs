using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Campaigns.Load;
using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Settings;

namespace RaftAkka.Campaigns.Healing;

/// <summary>Distinct writes from a client with default settings. A failed one throws.</summary>
internal abstract class CheckedLoad : IAsyncDisposable
{
    /// <summary>The writes of one step.</summary>
    public const int Writers = 50;

    public abstract RaftClient Raft { get; }

    /// <summary>The writes that the cluster has acknowledged.</summary>
    public long Acknowledged { get; protected set; }

    /// <summary>Makes one write for each writer, all at once.</summary>
    public abstract Task StepAsync(int bytes);

    /// <summary>Reads all acknowledged writes, and throws if one is missing.</summary>
    public abstract Task ReadBackAsync();

    public abstract ValueTask DisposeAsync();
}

/// <summary>Each write is a new key, whose value follows from its number.</summary>
internal sealed class StoreLoad : CheckedLoad
{
    private readonly ActorSystem _system = ActorSystem.Create("load", ConfigurationFactory.ParseString("""
        akka { loglevel = OFF, actor.provider = remote }
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
        """).WithFallback(ReferenceConfig.Default));

    private readonly KeyValueClient _store;
    private readonly List<int> _bytesOfSteps = [];

    public StoreLoad(IEnumerable<string> seeds)
    {
        Raft = RaftClient.Start(
            _system, new RaftClientSettings { Cluster = new ClusterId("store"), Seeds = [.. seeds] });
        _store = new KeyValueClient(Raft);
    }

    public override RaftClient Raft { get; }

    public override async Task StepAsync(int bytes)
    {
        await ForStepAsync(
            _bytesOfSteps.Count, number => _store.PutAsync(KeyOf(number), ValueOf(number, bytes)));
        _bytesOfSteps.Add(bytes);
        Acknowledged += Writers;
    }

    public override async Task ReadBackAsync()
    {
        foreach (var (step, bytes) in _bytesOfSteps.Index())
            await ForStepAsync(step, async number =>
            {
                if (await _store.GetAsync(KeyOf(number)) is not { } found
                    || !found.Value.Span.SequenceEqual(ValueOf(number, bytes)))
                    throw new InvalidOperationException($"The acknowledged write {number} is lost.");
            });
    }

    public override async ValueTask DisposeAsync()
    {
        await Raft.StopAsync();
        await _system.Terminate();
    }

    private static Task ForStepAsync(int step, Func<int, Task> each) =>
        Task.WhenAll(Enumerable.Range(step * Writers, Writers).Select(each));

    private static byte[] KeyOf(int number) => BitConverter.GetBytes(number);

    private static byte[] ValueOf(int number, int bytes)
    {
        var value = new byte[bytes];
        new Random(number).NextBytes(value);
        return value;
    }
}

/// <summary>Each write is an event of a persistent actor, and new actors recover them all.</summary>
internal sealed class JournalLoad(IEnumerable<string> seeds) : CheckedLoad
{
    private const string Name = "healing";

    private readonly Application _application = Application.OnRaft(seeds);
    private Application.Writers? _writers;

    public override RaftClient Raft => _application.Raft;

    public override async Task StepAsync(int bytes)
    {
        _writers ??= await _application.StartAsync(Name, Writers);
        await _writers.AskAsync(new Write("tag") { EventBytes = bytes });
        Acknowledged += Writers;
    }

    public override async Task ReadBackAsync()
    {
        await _writers!.DisposeAsync();
        await _application.RecoveryRateAsync(Name, Writers, Acknowledged);
    }

    public override ValueTask DisposeAsync() => _application.DisposeAsync();
}
