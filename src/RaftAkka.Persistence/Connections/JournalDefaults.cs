using Akka.Configuration;

namespace RaftAkka.Persistence.Connections;

/// <summary>The default settings of the plugins, and of a journal's servers and clients.</summary>
internal static class JournalDefaults
{
    public const string Journal = "akka.persistence.journal.raft";
    public const string SnapshotStore = "akka.persistence.snapshot-store.raft";
    public const string ReadJournal = "akka.persistence.query.journal.raft";
    public const string ClusterId = "journal";

    public static Config Plugins { get; } = ConfigurationFactory.FromResource(
        "RaftAkka.Persistence.reference.conf", typeof(JournalDefaults).Assembly);

    /// <summary>Where a journal differs from RaftAkka's defaults.</summary>
    public static Config Raft { get; } = ConfigurationFactory.ParseString(
        $$"""
        raft {
          cluster-id = {{ClusterId}}
          tls.key-policy = "RaftAkka.Persistence.JournalPolicy, RaftAkka.Persistence"

          # Checkpoints copy nothing, and a start applies this much of the log in about two seconds.
          snapshots { every-entries = 100000, every-bytes = 64 MiB }

          # A call that times out stops its actor. Akka waits 30 s for each step of a recovery.
          client.timeout = 25 s
        }
        """);

    /// <summary>The journal that a snapshot store or a read journal belongs to.</summary>
    public static string WritePlugin(Config section) =>
        section.GetString("write-plugin") is { Length: > 0 } journal ? journal : Journal;
}
