using Akka.Configuration;
using RaftAkka.Hosting.Systems;
using RaftAkka.KeyValue;
using RaftAkka.Memory;
using RaftAkka.Protocol;

namespace RaftAkka.Tool.Node;

/// <summary>What a server process replicates.</summary>
/// <param name="Create">Creates the state machine.</param>
/// <param name="Defaults">The settings below those of the server's file.</param>
internal sealed record NodeMachine(Func<IStateMachine> Create, Config Defaults)
{
    /// <summary>The key-value store.</summary>
    public static NodeMachine Store { get; } = new(() => new KeyValueMachine(), Config.Empty)
    {
        // The store handles a request for a single key within microseconds. So it runs on the thread of the
        // actors that send to it, after the other mailboxes in the run queue, and moves all other requests to
        // the pool. See reference.conf.
        Dispatcher =
            """
            raft.machine-dispatcher {
              type = "RaftAkka.Dispatch.CallerRunsDispatcherConfigurator, RaftAkka"
              deferred = on
              throughput = 1
            }
            """,
    };

    /// <summary>The machine's dispatcher, unless the file has one.</summary>
    public string Dispatcher { get; init; } = "raft.machine-dispatcher.type = Dispatcher";

    /// <summary>The heap that the machine needs; null for the store, which claims its own.</summary>
    public MemoryShare? Memory { get; init; }

    /// <summary>Gets the server's file and its data directory. Refuses them, or returns warnings.</summary>
    public Func<string, string, IReadOnlyList<string>> CheckDirectory { get; init; } = (_, _) => [];

    /// <summary>Gets the events of the server.</summary>
    public Action<HostedGroup, object>? OnEvent { get; init; }
}
