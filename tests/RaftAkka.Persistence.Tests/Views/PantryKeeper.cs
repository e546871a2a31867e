using Akka.Actor;
using Akka.Persistence.Query;
using Dapper;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using RaftAkka.JournalTesting;
using RaftAkka.Views;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>Runs events such as "code a x": a verb, a jar and a value. It notes each call's size.</summary>
internal sealed class PantryKeeper(ActorSystem system) : IBatchViewHandler<Pantry>
{
    private static readonly Dictionary<string, string> Statements = new()
    {
        ["insert"] = "INSERT OR IGNORE INTO Jars (Id, Code, Count, Filled) VALUES (@id, @id, 0, date(2e6))",
        ["patch"] = "UPDATE Jars SET Count = Count + 10 WHERE Id = @id",
        ["index"] = "CREATE VIRTUAL TABLE IF NOT EXISTS Words USING fts5(Id); INSERT INTO Words VALUES (@id)",
        ["audit"] = "CREATE TABLE Audit (Id); "
            + "CREATE TRIGGER Audits AFTER UPDATE ON Jars BEGIN INSERT INTO Audit VALUES (new.Id); END",
    };

    public async Task HandleBatchAsync(
        IReadOnlyList<EventEnvelope> envelopes, Pantry rows, CancellationToken cancellationToken)
    {
        Bookkeeping.Of(system).Seen.Add(envelopes.Count);
        var jars = await rows.Jars.ToDictionaryAsync(jar => jar.Id, cancellationToken);
        foreach (var envelope in envelopes) Handle(((string)envelope.Event).Split(' '), jars, rows);
    }

    private static void Handle(string[] words, Dictionary<string, Jar> jars, Pantry rows)
    {
        var (verb, id, value) = (words[0], words[1], words[^1]);
        if (verb == "try") _ = Record.Exception(() => Handle(words[1..], jars, rows));
        else if (verb == "save") rows.SaveChanges();
        else if (verb == "clear") ClearWithOwnCommand(rows);
        else if (verb == "delete") rows.Jars.Where(jar => jar.Id == id).ExecuteDelete();
        else if (Statements.TryGetValue(verb, out var sql))
            rows.Database.GetDbConnection().Execute(sql, new { id });
        else if (jars.TryGetValue(id, out var jar)) Change(verb, jar, value, jars, rows);
        else if (verb == "add")
            jars[id] = rows.Add(new Jar { Id = id, Code = value, Price = JarPrice.Usual }).Entity;
        else if (verb == "stock") jars[id] = rows.Add(new Jar { Id = id, Code = value, Count = 5 }).Entity;
    }

    private static void ClearWithOwnCommand(Pantry rows)
    {
        var transaction = (SqliteTransaction)rows.Database.CurrentTransaction!.GetDbTransaction();
        using var command = new SqliteCommand("DELETE FROM Jars", transaction.Connection, transaction);
        command.ExecuteNonQuery();
    }

    private static void Change(string verb, Jar jar, string value, Dictionary<string, Jar> jars, Pantry rows)
    {
        if (verb == "count") jar.Count++;
        else if (verb == "empty") jar.Count = 0;
        else if (verb == "code") jar.Code = value;
        else if (verb == "wipe") jar.Code = null!;
        else if (verb == "fill") jar.Filled = DateTime.UnixEpoch;
        else if (verb == "note") jar.Code += $" {jar.Filled.Kind}";
        else if (verb == "weigh") jar.Count = rows.Entry(jar).State == EntityState.Added ? 2 : 1;
        else if (verb == "tell") jar.Code = $"{jar.Count}";
        else if (verb == "sum") jar.Count = rows.Jars.Sum(other => other.Count + 1);
        else if (verb == "link" && jars.ContainsKey(value)) jar.ParentId = value;
        else if (verb == "remove") jars.Remove(rows.Remove(jar).Entity.Id);
        else if (verb == "discard") rows.Remove(jar);   // A mistake: later events still find the jar.
    }
}
