using System.Text.Json;
using Akka.Actor.Setup;
using Akka.Hosting;
using Akka.Hosting.Coordination;
using RaftAkka.Client;
using RaftAkka.Coordination.Store;

namespace RaftAkka.Coordination;

/// <summary>
/// The options of <see cref="RaftLease"/>, and the <c>LeaseImplementation</c> for Akka.Cluster.Hosting. An option that is not set has the
/// value of the application's HOCON, or its default.
/// </summary>
public sealed class RaftLeaseOption : LeaseOptionBase
{
    /// <summary>
    /// The client of a cluster that runs the key-value store: the one of <c>AddRaft</c> or <c>AddRaftClient</c>. It has to outlive the
    /// actor system. Default: a new client with the <c>raft</c> section of the actor system's HOCON.
    /// </summary>
    public IRaftClient? Client { get; set; }

    /// <summary>How long the lease of a dead node blocks others. A lease survives an outage of half this time. Default 10 s.</summary>
    public TimeSpan? HeartbeatTimeout { get; set; }

    /// <summary>How long acquiring or releasing may take. Default 5 s.</summary>
    public TimeSpan? OperationTimeout { get; set; }

    /// <summary>The prefix of the keys, 1 to 256 bytes. All nodes need the same one. Default <c>akka/leases/</c>.</summary>
    public string? KeyPrefix { get; set; }

    /// <summary>The section with the settings, <see cref="RaftLease.ConfigPath"/>.</summary>
    public override string ConfigPath => RaftLease.ConfigPath;

    /// <summary>The type <see cref="RaftLease"/>.</summary>
    public override Type Class => typeof(RaftLease);

    /// <summary>Adds the settings. <see cref="RaftLeaseHosting.WithRaftLease"/> calls it.</summary>
    public override void Apply(AkkaConfigurationBuilder builder, Setup? setup = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        Add($"lease-class = \"{Class.FullName}, {Class.Assembly.GetName().Name}\"");

        // The lease ignores the interval, but Akka refuses a timeout that is not more than twice as long.
        Add("heartbeat-timeout = 10 s\nheartbeat-interval = 1 ms", HoconAddMode.Append);
        if (HeartbeatTimeout is { } timeToLive) Add($"heartbeat-timeout = {timeToLive.TotalMilliseconds:0} ms");
        if (OperationTimeout is { } timeout) Add($"lease-operation-timeout = {timeout.TotalMilliseconds:0} ms");
        if (KeyPrefix is not null) Add($"key-prefix = {JsonSerializer.Serialize(KeyPrefix)}");
        if (Client is not null) builder.AddSetup(new LeaseClientSetup(Client));

        void Add(string settings, HoconAddMode mode = HoconAddMode.Prepend) => builder.AddHocon($"{ConfigPath} {{\n{settings}\n}}", mode);
    }
}
