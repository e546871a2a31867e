using System.Globalization;
using System.Text;
using RaftAkka.Client;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Recipes;
using RaftAkka.Protocol;

namespace RaftAkka.Tool.Output;

/// <summary>
/// Results as text. Only the requested data goes to standard output; a value is written byte for byte.
/// </summary>
/// <param name="console">The console.</param>
/// <param name="valueEndsLine">Whether to write a newline after a value.</param>
internal sealed class TextResults(ToolConsole console, bool valueEndsLine) : Results
{
    // A list is written in blocks of this length, not line by line.
    private const int ListBufferLength = 32 * 1024;

    public override void Put(ReadOnlyMemory<byte> key, long revision) => Say($"ok, revision {revision}");

    public override void Got(KeyEntry entry)
    {
        console.WriteBytes(entry.Value.Span);
        if (valueEndsLine) console.WriteBytes("\n"u8);
    }

    public override void Deleted(ReadOnlyMemory<byte> key, long revision) => Say($"ok, revision {revision}");

    public override void Swapped(ReadOnlyMemory<byte> key, long revision) => Say($"ok, revision {revision}");

    public override async Task ListedAsync(
        ReadOnlyMemory<byte> prefix, IAsyncEnumerable<KeyEntry> entries, bool keysOnly = false)
    {
        var count = 0L;
        var lines = new StringBuilder();
        try
        {
            await foreach (var entry in entries)
            {
                AppendLine(lines, entry.Key, keysOnly ? (ReadOnlyMemory<byte>?)null : entry.Value);
                count++;
                if (lines.Length < ListBufferLength) continue;

                console.RequireReader();
                WriteOut(lines);
            }
        }
        finally
        {
            WriteOut(lines);
        }

        Say(count == 1 ? "1 key" : $"{count} keys");
    }

    public override void Counted(ReadOnlyMemory<byte> prefix, long keys) => console.Out.WriteLine(keys);

    public override void Transacted(TransactionResult result)
    {
        var lines = new StringBuilder();
        AppendLines(lines, result);
        WriteOut(lines);
        Say($"ok, revision {result.Revision}" + (result.Succeeded ? "" : ", the conditions did not hold"));
        if (IsIncomplete(result)) Say("some entries did not fit into the answer: read them with get or list");
    }

    private static bool IsIncomplete(TransactionResult transaction) => transaction.Results.Any(result => result switch
    {
        RangeResult range => range.HasMore,
        TransactionResult nested => IsIncomplete(nested),
        _ => false,
    });

    public override void Compacted(long revision) => Say($"ok, the history begins at revision {revision}");

    public override void Watching(long from) => Say($"watching from revision {from}");

    public override void Changed(RevisionChanges revision)
    {
        console.RequireReader();
        var lines = new StringBuilder();
        foreach (var change in revision.Changes)
        {
            lines.Append(CultureInfo.InvariantCulture, $"{revision.Revision}\t{(change.IsDelete ? "del" : "put")}\t");
            AppendLine(lines, change.Entry.Key, change.IsDelete ? (ReadOnlyMemory<byte>?)null : change.Entry.Value);
        }

        WriteOut(lines);
    }

    private static void AppendLines(StringBuilder lines, TransactionResult transaction)
    {
        foreach (var result in transaction.Results)
        {
            if (result is TransactionResult nested) AppendLines(lines, nested);
            else if (result is RangeResult range)
                foreach (var entry in range.Entries) AppendLine(lines, entry.Key, entry.Value);
        }
    }

    private static void AppendLine(StringBuilder lines, ReadOnlyMemory<byte> key, ReadOnlyMemory<byte>? value)
    {
        lines.Append(Readable.Line(key.Span));
        if (value is { } known) lines.Append('\t').Append(Readable.Line(known.Span));
        lines.Append('\n');
    }

    private void WriteOut(StringBuilder lines)
    {
        console.Out.Write(lines);
        lines.Clear();
    }

    public override void Store(StoreReport report) => report.Write(console.Out);

    public override void Granted(LeaseId lease) => console.Out.WriteLine(lease);

    public override void Renewed(LeaseId lease) => Say($"ok, lease {lease} is renewed");

    public override void Revoked(LeaseId lease, long revision) => Say($"ok, revision {revision}");

    public override void Lease(LeaseInfo lease, IReadOnlyList<ReadOnlyMemory<byte>> keys)
    {
        var lines = new StringBuilder();
        foreach (var key in keys) AppendLine(lines, key, value: null);
        WriteOut(lines);
        Say($"lease {lease.Id}: {Seconds(lease.Remaining)} of {Seconds(lease.TimeToLive)} left");
    }

    public override void Leases(IReadOnlyList<LeaseInfo> leases)
    {
        var table = new Table("LEASE", "TTL", "LEFT", "KEYS");
        foreach (var lease in leases)
            table.Add(null, $"{lease.Id}", Seconds(lease.TimeToLive), Seconds(lease.Remaining), $"{lease.KeyCount}");
        table.Write(console.Out, colours: false);
    }

    private static string Seconds(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.###}s");

    public override void Status(ClusterReport report) => StatusTable.Write(report, console.Out, console.UsesColour);

    public override void Members(ClusterMembers members) => MemberTable.Write(members, console.Out, console.UsesColour);

    public override void Compared(ReplicaComparison comparison) =>
        ComparisonTable.Write(comparison, console.Out, console.UsesColour);

    public override void Transferred(ServerId leader, bool wasLeader) =>
        Say(wasLeader ? $"nothing to do: {leader} is already the leader" : $"ok, {leader} is the leader");

    public override void Snapshot(string server, long index, bool wasThere) => Say(wasThere
        ? $"ok, {server} has an intact snapshot up to index {index}, and has applied nothing since"
        : $"ok, {server} wrote a snapshot up to index {index}");

    public override void Backup(string file, BackupTaken taken) => Say(
        $"ok, {file} contains everything up to index {taken.Last.Index} of term {taken.Last.Term}, "
        + $"{taken.Bytes} bytes from {taken.Server}"
        + (taken.LastOffset is { } offset ? $"; last offset {offset}" : ""));

    public override void Acquired(Hold hold) => console.Out.WriteLine(hold.Token);

    public override void Elected(ElectedLeader? leader)
    {
        if (leader is null) Say("the election has no leader");
        else console.Out.WriteLine($"{leader.Token}\t{Readable.Line(Encoding.UTF8.GetBytes(leader.Value))}");
    }

    public override void Absent(ReadOnlyMemory<byte> key) => Say($"{Readable.Line(key.Span)}: no such key");

    public override void NotSwapped(ReadOnlyMemory<byte> key) =>
        Say($"{Readable.Line(key.Span)}: not swapped, the key has another value or none");

    private void Say(string text) => console.Error.WriteLine(text);
}
