using System.Buffers.Text;
using System.Globalization;
using System.Runtime.Serialization;
using System.Text;
using Akka.Actor;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Hosting.Health;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Moving;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Reporting;

/// <summary>
/// Reads one aggregate from the journal, for the live page. It writes nothing, and needs no answer from the
/// aggregate's home, whose handler may hang. Its work does not depend on the number of ids.
/// </summary>
internal sealed class AggregateLookup(
    EngineServices services, string id, List<AggregateRoute> routes, LookupEntries entries)
{
    private static readonly LookupPage Replaced = LookupPage.OfFailure(
        "The aggregate was erased meanwhile, or the journal was restored. Look it up again.");

    private JournalClient Journal => services.Journal;

    private byte[] PersistenceId => Encoding.UTF8.GetBytes(services.Type.PersistenceIdOf(id));

    /// <exception cref="ArgumentException">This instance has no such class, or the id is invalid.</exception>
    public static AggregateLookup Of(ActorSystem system, string name, string id)
    {
        var region = LocalRegions.Of(system).FirstOrDefault(one => one.Services.Type.Name == name)
            ?? throw new ArgumentException(
                $"This instance has no class of aggregates with the name '{MessageText.Line(name)}'.");
        region.Services.Type.RequireId(id);
        return new(region.Services, id, AggregateRoute.AllOf(system), new(system.Serialization));
    }

    /// <summary>The state, as this release computes it.</summary>
    /// <param name="upTo">The state is that of this version, unless the history is shorter.</param>
    /// <param name="turns">Limits the concurrent replays.</param>
    /// <param name="token">Ends the wait.</param>
    public async Task<LookupPage> ReadStateAsync(long upTo, ReplayTurns turns, CancellationToken token)
    {
        var highest = (await ReadStatusAsync(token).ConfigureAwait(false)).Highest;
        if (highest == 0) return new([]) { Note = DescribeAbsence() };

        var version = Math.Min(upTo, highest);
        var facts = version < highest ? $"version {version} of {highest}" : $"version {version}";
        var query = new EarlierQuery(services, id, version, state => Task.FromResult(Encode(state)));
        var outcome = await turns.RunAsync(services.Type.PersistenceIdOf(id), query, token)
            .ConfigureAwait(false);
        return outcome is Answered { Answer: var (name, bytes) }
            ? new([entries.Of(TypedValueSerializer.Id, name, bytes, facts)])
            : LookupPage.OfFailure(((Failed)outcome).Reason);
    }

    /// <summary>The events up to a version as they are stored, the newest first.</summary>
    /// <exception cref="ArgumentException">The page token is invalid.</exception>
    public async Task<LookupPage> ReadEventsAsync(long upTo, string? page, CancellationToken token)
    {
        // A page token holds the number of the page's last event, and the journal's offset when the listing
        // began.
        var status = await ReadStatusAsync(token).ConfigureAwait(false);
        var (last, began) = page is null ? (Math.Min(upTo, status.Highest), status.Gaps.LastOffset)
            : page.Split('.') is [var number, var offset] ? (NumberIn(number), NumberIn(offset))
            : throw UnknownPage();
        if (last > status.Highest || !CommittedState.IsSameHistory(status.Gaps, began)) return Replaced;

        var earlier = Math.Max(status.Numbering.CountTo(last) - LookupPage.EntriesMax, 0);
        var (before, deleted) = (status.Numbering.NumberOf(earlier), 0L);
        var events = new List<LookupEntry>();
        for (var after = before; after < last;)
        {
            var read = await Journal.QueryAsync(new ReadPage(Source.Id, PersistenceId, after, last), token)
                .ConfigureAwait(false);
            if (read.Head < last) return Replaced;

            events.AddRange(
                read.ReadItems().Select(item => EntryOf(RawEvent.Decode(item.Position, item.Bytes.Span))));
            (after, deleted) = (read.Reached, read.DeletedTo);
        }

        events.Reverse();
        return before > deleted ? new(events, Next: $"{before}.{began}")
            : new(events) { Note = deleted > 0 ? $"The events up to number {deleted} are deleted." : null };
    }

    /// <summary>The messages and reminders that the aggregate has yet to handle.</summary>
    /// <exception cref="ArgumentException">The page token is invalid.</exception>
    public async Task<LookupPage> ReadIncomingAsync(string? page, CancellationToken token)
    {
        var prefix = new StoredReminder($"{services.Type.Options.Region}/{id}", Key: "").Name();
        var query = new ListReminders(prefix, LookupPage.EntriesMax, After: NameIn(page));
        var found = await Journal.QueryAsync(query, token).ConfigureAwait(false);
        if (found is not [.., var last]) return new([]);

        // Large messages make a page shorter, so its length does not tell whether it is the last.
        var more = await Journal.QueryAsync(query with { CountMax = 1, After = last.Name() }, token)
            .ConfigureAwait(false);
        return new(
            [.. found.Select(one => MessageKeys.IsMessage(one.Key)
                ? EntryOf(one, "message from", AggregateRoute.SenderOf(routes, one))
                : EntryOf(one, "reminder", ($"\"{MessageText.Line(one.Key)}\"", null)))],
            more is [] ? null : Base64Url.EncodeToString(last.Name()));
    }

    /// <summary>The aggregate's messages that their recipients have yet to handle.</summary>
    /// <exception cref="ArgumentException">The page token is invalid.</exception>
    public async Task<LookupPage> ReadOutgoingAsync(string? page, CancellationToken token)
    {
        var query = new ListMessages(PersistenceId, Recipient: default, LookupPage.EntriesMax, NameIn(page));
        var (listed, next) = await Journal.QueryAsync(query, token).ConfigureAwait(false);

        // The listing has no payloads, so read each message. A message that is gone by now has been handled.
        var found = await Task.WhenAll(listed.Select(async one =>
            (await Journal.QueryAsync(new ListReminders(one.Name(), 1), token).ConfigureAwait(false))
            .Find(whole => whole.Key == one.Key))).ConfigureAwait(false);
        return new(
            [.. found.OfType<StoredReminder>()
                .Select(one => EntryOf(one, "message to", AggregateRoute.RecipientOf(routes, one)))],
            next is [] ? null : Base64Url.EncodeToString(next));
    }

    private static ArgumentException UnknownPage() =>
        new("The list has no page of that name. Look the aggregate up again.");

    private static long NumberIn(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw UnknownPage();

    private static byte[] NameIn(string? page) =>
        Base64Url.IsValid(page, out var length) && length <= 2 * JournalLimits.ReminderNameBytesMax + 1
            ? Base64Url.DecodeFromChars(page)
            : throw UnknownPage();

    // Hints at the prefix, because users may paste a persistence id from a projection, a view or the CLI
    // tool.
    private string DescribeAbsence()
    {
        var prefix = services.Type.Options.IdPrefix;
        var text = $"The {services.Type.Describe(id)} has no events.";
        return prefix is not "" && id.StartsWith(prefix, StringComparison.Ordinal)
            ? $"{text} The journal puts \"{prefix}\" before each id of this class, so try it without that."
            : text;
    }

    private LookupEntry EntryOf(RawEvent stored)
    {
        var facts = $"event {stored.SequenceNr}";
        var entry = entries.Of(stored.SerializerId, stored.Manifest, stored.Payload, facts, stored.Headers);
        return entry with { Time = stored.Timestamp };
    }

    private LookupEntry EntryOf(StoredReminder pending, string what, (string Text, AggregateLink? Link) which)
    {
        var raw = RawReminder.Of(pending);
        var facts = $"{what} {which.Text}" + (raw.Interval is { } interval ? $", every {interval}" : "")
            + (pending.CountedAttempts is > 0 and var count ? $", not handled after attempt {count}" : "")
            + (pending.Status is { IsParked: true } ? ", parked" : "");
        var entry = entries.Of(raw.SerializerId, raw.Manifest, raw.Payload, facts, raw.Headers);
        return entry with
        {
            Time = raw.Due,
            Aggregate = which.Link,
            Error = pending.Status is { Error: not "" and var error } ? MessageText.Line(error) : null,
            Commands = pending.Status is { IsTroubled: true } ? MessageAdvice.For(pending) : [],
        };
    }

    private Task<DecisionStatus> ReadStatusAsync(CancellationToken token) =>
        Journal.QueryAsync(new ReadOutcomes(PersistenceId, []) { WithNumbering = true }, token);

    private Outcome Encode(CommittedState state)
    {
        try
        {
            var typed = services.Instance.Events.Payloads.TypedValues!;
            return new Answered(new(typed.Manifest(state.Value), typed.ToBinary(state.Value)));
        }
        catch (SerializationException e)
        {
            return new Failed(AggregateFailure.Faulted, Outcome.ReasonOf(e));
        }
    }
}
