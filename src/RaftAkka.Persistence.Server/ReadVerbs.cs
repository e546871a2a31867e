using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Text;
using System.Text.Json;
using RaftAkka.Client;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;
using RaftAkka.Persistence.Moving;
using RaftAkka.Persistence.Queries;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;
using RaftAkka.Typed;

namespace RaftAkka.Persistence.Server;

/// <summary>The subcommands that show a journal's data. They need none of the application's types.</summary>
internal sealed class ReadVerbs(ToolConsole console)
{
    private const string Statuses = " Exit status 0: done; 1: no such id, or no journal; 2: wrong usage; "
        + "3: no answer; 4: not permitted.";

    private const int Interrupted = 130;   // As shells report SIGINT.

    private readonly Option<bool> _follow = new("--follow", "-f")
    {
        Description = "Keep running, and print new entries as they arrive.",
    };

    private readonly Option<int?> _limit = new("--limit")
    {
        Description = "Stop after printing this many lines.",
        HelpName = "COUNT",
        CustomParser = Parse.Count("limit", 1, int.MaxValue),
    };

    private readonly Option<string?> _prefix = new("--prefix")
    {
        Description = "Include only the persistence ids that begin with this text.",
        HelpName = "TEXT",
    };

    private readonly Option<string[]> _types = new("--type")
    {
        Description = "Include only events of this type: a manifest, or the name of a class with or without "
            + "its namespace. Repeat the option for several types.",
        HelpName = "NAME",
    };

    public Verb Ids() => new Verb(
        "ids",
        "Lists the persistence ids, in the order of their first write. With --type, it lists the ids that "
            + "have such an event, in the order of those events." + Statuses,
        "raftakka-journal ids --seed 127.0.0.1:4051",
        "raftakka-journal ids --seed 127.0.0.1:4051 --prefix wallet- --type BonusGranted")
        { _prefix, _types, _limit, _follow }
        .ReadingJournal(console, run => WriteAsync(run, ReadIds(run).Select(id => run.IsJson
            ? JsonSerializer.Serialize(new { persistenceId = id })
            : Columns(id)), "ID"));

    public Verb Events()
    {
        var id = new Argument<string?>("ID")
        {
            Description = "The persistence id. Default: all ids.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var tag = new Option<string?>("--tag")
        {
            Description = "Show only events with this tag.",
            HelpName = "TAG",
        };
        var after = new Option<long>("--after")
        {
            Description = "Show only the events after this offset in the journal. If you pass a persistence "
                + "id, give a sequence number of that id instead of an offset.",
            HelpName = "NUMBER",
        };
        var plain = new Option<bool>("--plain-json")
        {
            Description = "Write one JSON document per line, with the event as plain JSON.",
        };
        var verb = new Verb(
            "events",
            "Shows the events of one persistence id, the events with a tag, or all events. Each line has "
                + "these tab-separated fields: offset, id, sequence number, time, tags, manifest and "
                + "payload. If a command had an idempotency key, the key is shown with the last event that "
                + "the command stored. The key and an event's headers appear only in output to a terminal "
                + "and in JSON output." + Statuses,
            "raftakka-journal events --seed 127.0.0.1:4051 account-7",
            "raftakka-journal events --seed 127.0.0.1:4051 --tag order --after 1200 --follow")
        {
            id, tag, _prefix, _types, after, _limit, _follow, plain,
        };
        verb.Validators.Add(line =>
        {
            if (line.GetResult(id)?.Tokens.Count > 0 && line.GetResult(tag) is not null)
                line.AddError("ID and --tag exclude each other.");
            if (line.GetResult(after)?.Tokens is [{ Value: ['-', ..] }])
                line.AddError("invalid --after: expected a number from 0.");
            if (line.Children.Count(IsFormat) > 1)
                line.AddError("--json and --plain-json exclude each other.");
        });
        return verb.ReadingJournal(console, async run =>
        {
            var (source, name) = (run.Line.GetValue(id), run.Line.GetValue(tag)) switch
            {
                ({ } one, _) => (Source.Id, ClientVerb.Name(one)),
                (_, { } one) => (Source.Tag, ClientVerb.Name(one, "tag", JournalLimits.TagBytesMax)),
                _ => (Source.All, []),
            };
            if (source == Source.Id && !run.Line.GetValue(_follow))
                await RequireIdAsync(run, run.Line.GetValue(id)!);
            var plainLines = run.Line.GetValue(plain) ? new PlainEventLines(console) : null;
            var feed = new Feed(run.Journal, source, name, run.Line.GetValue(_follow));
            var filter = FilterOf(run);
            var events = feed.ReadAsync(run.Line.GetValue(after), long.MaxValue, run.Stop)
                .Where(item => filter.IncludesEvent(item.Bytes.Span))
                .Select(item => RawEvent.Decode(item.Position, item.Bytes.Span));

            // Omit the key column from piped text output, because scripts take a line's last column as the
            // payload.
            if (run.IsJson || plainLines is not null || console.OutIsTerminal)
                events = new EventCommandIds(run.Journal, feed, console).AddToAsync(events, run.Stop);
            try
            {
                return plainLines is not null
                    ? await WriteAsync(run, events.Select(plainLines.Format))
                    : await WriteAsync(
                        run, events.Select(one => Line(run, one) + HeadersColumn(console, run, one.Headers)),
                        "OFFSET", "ID", "NUMBER", "TIME", "TAGS", "MANIFEST", "PAYLOAD");
            }
            catch (InvalidOperationException e)
            {
                throw ToolException.Failed(e.Message);   // The start is beyond the end, or the id is erased.
            }
        });

        static bool IsFormat(SymbolResult given) =>
            given is OptionResult { Implicit: false, Option.Name: "--json" or "--plain-json" };
    }

    public Verb Snapshots()
    {
        var id = new Argument<string>("ID") { Description = "The persistence id." };
        return new Verb(
            "snapshots",
            "Shows the snapshots of a persistence id, newest first. Each line has these tab-separated "
                + "fields: id, sequence number, time, manifest and payload." + Statuses,
            "raftakka-journal snapshots --seed 127.0.0.1:4051 account-7 --limit 1") { id, _limit }
            .ReadingJournal(console, async run =>
            {
                await RequireIdAsync(run, run.Line.GetRequiredValue(id));
                return await WriteAsync(
                    run, SnapshotLinesAsync(run, run.Line.GetRequiredValue(id)),
                    "ID", "NUMBER", "TIME", "MANIFEST", "PAYLOAD");
            });
    }

    public Verb LastOffset() => new Verb(
        "last-offset", "Shows the highest offset that the journal has used. That is normally the offset of "
            + "the last stored event, but an erase or a data loss also advances it. If a data loss "
            + "has left gaps in the offsets, the gaps are listed on standard error." + Statuses,
        "raftakka-journal last-offset --seed 127.0.0.1:4051").ReadingJournal(console, async run =>
        {
            var lastOffset = (await run.Journal.ReadAsync(Source.All, [], 0, 0, run.Stop)).LastOffset;
            console.Out.WriteLine(
                run.IsJson ? JsonSerializer.Serialize(new { lastOffset }) : $"{lastOffset}");
            foreach (var (survived, resumed, _) in (await run.Journal.GapsAsync(run.Stop)).All)
                console.Error.WriteLine($"a loss took the events after offset {survived}, up to {resumed}");
            return ExitCode.Done;
        });

    private static async IAsyncEnumerable<string> SnapshotLinesAsync(VerbRun run, string id)
    {
        for (var to = long.MaxValue;
            to >= 0 && await RawSnapshot.LoadAsync(run.Journal, id, to, run.Stop) is { } snapshot;
            to = snapshot.SequenceNr - 1)
            yield return Line(run, snapshot);
    }

    private static async Task RequireIdAsync(VerbRun run, string id)
    {
        if ((await run.Journal.ReadAsync(Source.Id, ClientVerb.Name(id), 0, 0, run.Stop)).Head == 0
            && await RawSnapshot.LoadAsync(run.Journal, id, long.MaxValue, run.Stop) is null)
            throw ToolException.Failed($"The journal has no events and no snapshot of the id '{id}'.");
    }

    private static string Line(VerbRun run, RawRecord record) => record switch
    {
        RawEvent e when !run.IsJson => Columns(
            e.Offset, e.PersistenceId, e.SequenceNr, e.Timestamp,
            string.Join(',', e.Tags.Order(StringComparer.Ordinal)), e.Manifest,
            Shown(e.SerializerId, e.Payload)) + (e.CommandId is { } key ? $"\tkey: {Columns(key)}" : ""),
        RawSnapshot s when !run.IsJson =>
            Columns(s.PersistenceId, s.SequenceNr, s.Timestamp, s.Manifest, Shown(s.SerializerId, s.Payload)),
        _ => Encoding.UTF8.GetString(record.ToJson()),
    };

    /// <summary>An extra column, only for a terminal: scripts take the last column as the payload.</summary>
    public static string HeadersColumn(ToolConsole console, VerbRun run, EventHeaders? headers) =>
        headers is null || run.IsJson || !console.OutIsTerminal
            ? ""
            : $"\theaders: {Columns(JsonSerializer.SerializeToUtf8Bytes(headers, RawRecord.Json))}";

    /// <summary>Trims a typed value's trailing white space, which only matters to its deserializer.</summary>
    public static byte[] Shown(int serializer, byte[] payload) =>
        serializer == TypedValueSerializer.Id ? [.. payload.AsSpan().TrimEnd(" \t\r"u8)] : payload;

    public static string Columns(params object[] cells) => string.Join('\t', cells.Select(cell => cell switch
    {
        byte[] payload => Readable.Line(payload),
        DateTime time => time.ToString("O", CultureInfo.InvariantCulture),
        _ => Readable.Line(Encoding.UTF8.GetBytes($"{cell}")),
    }));

    private EventFilter FilterOf(VerbRun run) =>
        new(run.Line.GetValue(_prefix) ?? "", run.Line.GetValue(_types) ?? []);

    private IAsyncEnumerable<string> ReadIds(VerbRun run)
    {
        var filter = FilterOf(run);
        var source = filter.HasTypes ? Source.All : Source.Ids;
        var items = new Feed(run.Journal, source, [], run.Line.GetValue(_follow))
            .ReadAsync(after: 0, long.MaxValue, run.Stop).Select(item => item.Bytes);
        return filter.HasTypes
            ? items.Where(record => filter.IncludesEvent(record.Span))
                .Select(record => new Unpacker(record.Span).Text()).Distinct()
            : items.Where(id => filter.IncludesId(id.Span)).Select(id => Encoding.UTF8.GetString(id.Span));
    }

    private async Task<int> WriteAsync(VerbRun run, IAsyncEnumerable<string> lines, params string[] titles)
    {
        // Polls for a closed pipe. Otherwise '--follow | head' would wait for the next event.
        await using var watch = new Timer(
            _ => { if (console.OutIsBrokenPipe()) run.Raft.Dispose(); }, null, dueTime: 250, period: 250);
        try
        {
            await new Listing(console, run.IsJson ? [] : titles)
                .WriteAsync(run.Line.GetValue(_limit) is { } limit ? lines.Take(limit) : lines);
            return ExitCode.Done;
        }
        catch (Exception e) when (e is RaftClientException or OperationCanceledException
            && (run.Stop.IsCancellationRequested || console.OutIsBrokenPipe()))
        {
            console.RequireReader();
            return run.Line.GetValue(_follow) ? ExitCode.Done : Interrupted;
        }
    }
}
