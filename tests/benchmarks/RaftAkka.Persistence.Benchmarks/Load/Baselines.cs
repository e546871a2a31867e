using Akka.Configuration;
using Akka.Persistence.Query;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Query;
using RaftAkka.Campaigns.Load;

namespace RaftAkka.Persistence.Benchmarks.Load;

/// <summary>The applications with which one on the Raft journal is compared.</summary>
internal static class Baselines
{
    /// <summary>
    /// Akka.Persistence.Sql, tuned: large batches, tags in the same statement, polls every 10 ms.
    /// </summary>
    public static Application OnPostgres(string connection) => new(
        "sql",
        ConfigurationFactory.ParseString($$"""
            akka.persistence.journal.sql {
              connection-string = "{{connection}}"
              provider-name = "PostgreSQL.15"
              batch-size = 1000
              tagtable-asqueryable-insert-mode = inline
            }
            akka.persistence.snapshot-store.sql {
              connection-string = "{{connection}}"
              provider-name = "PostgreSQL.15"
            }
            akka.persistence.query.journal.sql {
              connection-string = "{{connection}}"
              provider-name = "PostgreSQL.15"
              refresh-interval = 10ms
              journal-sequence-retrieval.query-delay = 10ms
            }
            """).WithFallback(SqlPersistence.DefaultConfiguration),
        system => system.ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier));

    /// <summary>Akka alone: see <see cref="CountingJournal"/>.</summary>
    public static Application WithoutStorage() => new(
        "none",
        ConfigurationFactory.ParseString($$"""
            akka.persistence.journal.none {
              class = "{{typeof(CountingJournal).AssemblyQualifiedName}}"
              replay-filter.mode = off
            }
            akka.persistence.snapshot-store.none.class = "{{typeof(LastSnapshots).AssemblyQualifiedName}}"
            """),
        _ => throw new NotSupportedException());
}
