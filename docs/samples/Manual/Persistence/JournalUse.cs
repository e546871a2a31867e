using Akka.Actor;
using Akka.Persistence.Query;
using Akka.Streams;
using RaftAkka.Persistence;

namespace Manual;

/// <summary>
/// The query in docs/building/persistence.md, and the copies in docs/operating/journal-moving.md.
/// </summary>
public static class JournalUse
{
    public static async Task ProjectAsync(ActorSystem system, long lastOffset)
    {
        var queries = system.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier);
        await queries.EventsByTag("payment", Offset.Sequence(lastOffset))
            .RunForeach(stored => Console.WriteLine(stored.Event), system.Materializer());
    }

    public static async Task CopyThroughFileAsync(ActorSystem system, ActorSystem otherSystem)
    {
        await new JournalExport(system).ToFileAsync("journal.jsonl");
        await JournalImport.FromFileAsync(otherSystem, "journal.jsonl");
    }

    public static async Task CopyBackAsync(ActorSystem system)
    {
        await new JournalExport(system)
            .ToSqlAsync("akka.persistence.journal.sql", "akka.persistence.snapshot-store.sql");
    }
}
