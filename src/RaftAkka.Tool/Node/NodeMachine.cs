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
    /// <summary>
    /// The machine's dispatcher, unless the file has one. Our machines handle most requests within
    /// microseconds, and name the others. So they run on the thread of the actors that send to them, after
    /// the other mailboxes in the run queue. See reference.conf.
    /// </summary>
    public const string Dispatcher =
        """
        raft.machine-dispatcher {
          type = "RaftAkka.Dispatch.CallerRunsDispatcherConfigurator, RaftAkka"
          deferred = on
          throughput = 1
        }
        """;

    /// <summary>The key-value store.</summary>
    public static NodeMachine Store { get; } = new(() => new KeyValueMachine(), Config.Empty);

    /// <summary>The heap that the machine needs; null for the store, which claims its own.</summary>
    public MemoryShare? Memory { get; init; }

    /// <summary>Gets the server's file and its data directory. Refuses them, or returns warnings.</summary>
    public Func<string, string, IReadOnlyList<string>> CheckDirectory { get; init; } = (_, _) => [];

    /// <summary>Gets the events of the server.</summary>
    public Action<HostedGroup, object>? OnEvent { get; init; }
}
