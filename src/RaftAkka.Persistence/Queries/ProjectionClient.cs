using System.Buffers.Binary;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text;
using RaftAkka.Client;
using RaftAkka.Hosting.Health;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Settings;

namespace RaftAkka.Persistence.Queries;

/// <summary>
/// Reads and administers the projections of a journal, wherever they run. A method that takes a name throws a
/// <see cref="KeyNotFoundException"/> if the journal has no such projection. All methods throw a <see
/// cref="RaftClientException"/> if no majority answers, or if the call is not permitted.
/// </summary>
public class ProjectionClient
{
    private readonly Func<JournalClient> _journal;

    internal ProjectionClient(Func<JournalClient> journal) => _journal = journal;

    internal JournalClient Journal => _journal();

    /// <summary>All projections, in the order of their names.</summary>
    public async Task<IReadOnlyList<ProjectionStatus>> ListAsync(
        CancellationToken cancellationToken = default)
    {
        var all = new List<ProjectionStatus>();
        var names = PairsAsync(new ListProjections(), cancellationToken);
        await foreach (var (key, _) in names.ConfigureAwait(false))
            if (await ReadAsync(key, cancellationToken).ConfigureAwait(false) is { } progress)
                all.Add(StatusOf(Encoding.UTF8.GetString(key), progress));
        return all;
    }

    /// <summary>Reads a projection's progress.</summary>
    public async Task<ProjectionStatus> GetStatusAsync(
        string name, CancellationToken cancellationToken = default)
    {
        var key = await KeyAsync(name, cancellationToken).ConfigureAwait(false);
        var progress = await ReadAsync(key, cancellationToken).ConfigureAwait(false);
        return StatusOf(name, progress ?? throw Unknown(name));
    }

    /// <summary>One total of a projection; 0 if nothing was added to it.</summary>
    public async Task<decimal> GetTotalAsync(
        string name, string key, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(key);
        var wanted = Packer.Name(key, "key", JournalLimits.IdBytesMax);
        var first = PairsOfAsync(name, own => new ListTotals(own, wanted, CountMax: 1), cancellationToken);
        await foreach (var pair in first.ConfigureAwait(false))
            return pair.Key.SequenceEqual(wanted) ? Amounts.Read(pair.Value) : 0;
        return 0;
    }

    /// <summary>
    /// All totals of a projection. If they fit in 1 MiB, they come from one consistent read.
    /// </summary>
    public async Task<IReadOnlyDictionary<string, decimal>> GetTotalsAsync(
        string name, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        var totals = new SortedDictionary<string, decimal>(StringComparer.Ordinal);
        var all = PairsOfAsync(name, own => new ListTotals(own), cancellationToken);
        await foreach (var (key, value) in all.ConfigureAwait(false))
            totals[Encoding.UTF8.GetString(key)] = Amounts.Read(value);
        return totals;
    }

    /// <summary>
    /// One page of the totals whose keys have a prefix, sorted by the keys' UTF-8 bytes. If they fit in 1
    /// MiB, they come from one consistent read.
    /// </summary>
    /// <param name="name">The projection's name.</param>
    /// <param name="prefix">The beginning of the keys; empty for all.</param>
    /// <param name="count">The size of the page. A shorter page is the last one.</param>
    /// <param name="after">The last key of the page before; null for the first page.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task<IReadOnlyList<KeyValuePair<string, decimal>>> ListTotalsAsync(
        string name, string prefix, int count, string? after = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(prefix);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        var first = Packer.Name(prefix, "prefix", JournalLimits.IdBytesMax);
        byte[] next = after is null ? [] : [.. Packer.Name(after, "key", JournalLimits.IdBytesMax), 0];
        var from = next.SequenceCompareTo(first) > 0 ? next : first;

        var page = new List<KeyValuePair<string, decimal>>();
        var pairs = PairsOfAsync(name, own => new ListTotals(own, from, count), cancellationToken);
        await foreach (var (key, value) in pairs.ConfigureAwait(false))
        {
            if (!key.StartsWith(first)) break;

            page.Add(new(Encoding.UTF8.GetString(key), Amounts.Read(value)));
            if (page.Count == count) break;
        }

        return page;
    }

    /// <summary>
    /// The events that a projection has skipped since its last reset, grouped by persistence id.
    /// </summary>
    public IAsyncEnumerable<SkippedEvent> GetSkippedAsync(
        string name, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        return PairsOfAsync(name, own => new ListSkipped(own), cancellationToken).Select(pair =>
        {
            var details = SkipDetails.Decode(pair.Value);
            return new SkippedEvent(
                Encoding.UTF8.GetString(pair.Key.AsSpan(2..^8)),
                BinaryPrimitives.ReadInt64BigEndian(pair.Key.AsSpan(^8)), details.Offset,
                new DateTimeOffset(details.Ticks, TimeSpan.Zero), details.Error);
        });
    }

    /// <summary>
    /// Pauses a projection, cancels its handlers' tokens, and waits until the handlers have returned. The
    /// pause survives restarts. Safe to repeat.
    /// </summary>
    /// <param name="name">The projection's name.</param>
    /// <param name="timeout">The longest wait for the workers, in real time. Default 30 s.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="TimeoutException">It is paused, but a handler may still run.</exception>
    public async Task PauseAsync(
        string name, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        await ChangeAsync(name, own => new PauseProjection(own), cancellationToken).ConfigureAwait(false);
        var (key, clock) = (KeyOf(name), Stopwatch.StartNew());
        if (await ReadAsync(key, cancellationToken).ConfigureAwait(false) is not { } paused) return;

        var wait = 2;
        for (var worker = 0; worker < paused.Record.Owners.Length; worker++)
            while (paused.Record.Owners[worker].MayRun
                && !HasStopped(await ReadAsync(key, cancellationToken, worker).ConfigureAwait(false), worker))
                await WaitAsync(
                    $"worker {worker} has not confirmed that",
                    "Unless its process has ended, its handler may still run.").ConfigureAwait(false);

        // Also wait for handlers in this process: the journal does not know of a handler whose claim has just
        // ended, or whose event was deleted.
        while (RunsHandlerOf(name)
            && await ReadAsync(key, cancellationToken).ConfigureAwait(false) is { Record.IsPaused: true })
            await WaitAsync("a handler in this process has not ended", "It can store nothing.")
                .ConfigureAwait(false);

        // A worker without pending events need not confirm the pause, so a stopped application does not cause
        // a timeout.
        bool HasStopped(ProjectionProgress? now, int worker)
        {
            if (now is not { Record.IsPaused: true }) return true;

            var owner = now.Record.Owners.ElementAtOrDefault(worker);
            return !owner.HasStrayHandler && (owner.Token == 0 || now.Offset >= paused.LastOffset);
        }

        Task WaitAsync(string missing, string meaning)
        {
            if (clock.Elapsed >= (timeout ?? TimeSpan.FromSeconds(30)))
                throw new TimeoutException(
                    $"The projection '{name}' is paused, but {missing} within "
                    + $"{clock.Elapsed.TotalSeconds:0} s. {meaning} Pause again to wait longer.");

            wait = Math.Min(2 * wait, 100);
            return Task.Delay(wait, cancellationToken);
        }
    }

    /// <summary>
    /// Lets a paused projection continue. After a restore or a forced recovery, it also acknowledges that the
    /// projection may have handled lost events, which clears that warning from its health check. Safe to
    /// repeat.
    /// </summary>
    public Task ResumeAsync(string name, CancellationToken cancellationToken = default) =>
        ChangeAsync(name, own => new ResumeProjection(own), cancellationToken);

    /// <summary>
    /// Restarts a projection from an offset, and deletes its totals and its records of skipped events. The
    /// handler receives the events again, but the events, reminders and messages that it emits are stored
    /// only for events that it has never handled. It still receives deleted and erased events after the
    /// offset if it had not yet passed them. A paused projection stays paused.
    /// </summary>
    /// <param name="name">The projection's name.</param>
    /// <param name="afterOffset">
    /// The projection resumes after this offset; <see cref="long.MaxValue"/> for the end.
    /// </param>
    /// <param name="cancellationToken">Cancels the call, unless it has already been sent.</param>
    /// <exception cref="ArgumentOutOfRangeException">The journal has no such offset.</exception>
    /// <exception cref="CommandNotAppliedException">The journal lacks feature level 7.</exception>
    public Task ResetAsync(
        string name, long afterOffset = 0, CancellationToken cancellationToken = default) =>
        ResetAsync(name, repeatEffects: false, afterOffset, cancellationToken);

    /// <inheritdoc cref="ResetAsync(string, long, CancellationToken)"/>
    /// <param name="name">The projection's name.</param>
    /// <param name="repeatEffects">
    /// Whether the emitted events, reminders and messages are stored again for all events, until the next
    /// reset.
    /// </param>
    /// <param name="afterOffset">
    /// The projection resumes after this offset; <see cref="long.MaxValue"/> for the end.
    /// </param>
    /// <param name="cancellationToken">Cancels the call, unless it has already been sent.</param>
    public Task ResetAsync(
        string name, bool repeatEffects, long afterOffset = 0, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(afterOffset);

        // A reset to the end replays no event, so it needs no feature level.
        return repeatEffects || afterOffset == long.MaxValue
            ? ChangeAsync(name, own => new ResetProjection(own, afterOffset), cancellationToken)
            : ResetWithoutRepeatsAsync(name, afterOffset, cancellationToken);
    }

    /// <summary>
    /// Removes a projection, but keeps the events that it has emitted. It first waits up to 5 s to detect a
    /// running worker.
    /// </summary>
    /// <exception cref="InvalidOperationException">An instance still runs it.</exception>
    public async Task RemoveAsync(string name, CancellationToken cancellationToken = default)
    {
        var key = await KeyAsync(name, cancellationToken).ConfigureAwait(false);
        if (await Journal.HasLiveWorkerAsync(key, cancellationToken).ConfigureAwait(false))
            throw new ProjectionRunsException(
                $"An instance still runs the projection '{name}', and would begin it anew and repeat its "
                + "effects. Nothing was removed. First deploy a release without it, or reset it instead.");

        await ChangeAsync(name, own => new RemoveProjection(own), cancellationToken).ConfigureAwait(false);
        if (await Journal.ReadRevisionAsync(cancellationToken).ConfigureAwait(false) is null) return;

        var removal = ReaderEntry.RemovalOf(EventConsumer.Projection, name);
        await Journal.TryChangeCatalogAsync(null, [removal], cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Drops a class from those that releases have listed for a projection. A worker that lacks the class
    /// then ignores its events. A release that has the class lists it again when it starts.
    /// </summary>
    /// <param name="name">The projection's name.</param>
    /// <param name="eventClass">The stored name, as the status and the health check give it.</param>
    /// <param name="cancellationToken">Cancels the call, unless it has already been sent.</param>
    /// <exception cref="ArgumentException">No release lists the class, or all do.</exception>
    public async Task DropClassAsync(
        string name, string eventClass, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(eventClass);
        var status = await GetStatusAsync(name, cancellationToken).ConfigureAwait(false);
        await Journal.DropClassAsync(status, eventClass, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Skips one event, and records it as skipped. If a handler is running for it, its token is canceled.
    /// </summary>
    /// <param name="name">The projection's name.</param>
    /// <param name="offset">The event's offset, as shown in the status, the log and the health check.</param>
    /// <param name="cancellationToken">Cancels the call, unless it has already been sent.</param>
    /// <exception cref="ArgumentOutOfRangeException">
    /// The projection has no such event, has passed it, or has yet to get to it.
    /// </exception>
    public Task SkipAsync(string name, long offset, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(offset);
        return ChangeAsync(name, own => new SkipEvent(own, offset), cancellationToken);
    }

    internal static byte[] KeyOf(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        var key = Encoding.UTF8.GetBytes(name);
        return ProjectionRecord.IsName(key) ? key : throw new ArgumentException(
            $"The projection's name is '{MessageText.Line(name)}'. Expected 1 to "
            + $"{JournalLimits.ProjectionNameMax} letters, digits, dots, dashes or underscores.");
    }

    internal static ProjectionStatus StatusOf(string name, ProjectionProgress progress)
    {
        var (record, offset, last, ticks) = progress;
        return new(
            name, record.Source == Source.All ? null : Encoding.UTF8.GetString(record.Tag),
            record.Owners.Length,
            record.IsPaused, offset, last,
            TimeSpan.FromTicks(offset == last ? 0 : Math.Max(DateTime.UtcNow.Ticks - ticks, 1)),
            record.Skipped,
            [.. from owner in record.Owners
                where !owner.Failure.IsEmpty
                select Encoding.UTF8.GetString(owner.Failure.Span)])
        {
            HasLoss = record.HasLoss,
        };
    }

    /// <returns>Null if the journal has no such projection.</returns>
    internal Task<ProjectionProgress?> ReadAsync(
        byte[] name, CancellationToken token, int worker = Slices.Count) =>
        Journal.QueryAsync(new ReadProgress(name, worker), token);

    /// <summary>Completes once this process has tried to register a projection that it has started.</summary>
    internal virtual Task RegisteredAsync(string name) => Task.CompletedTask;

    /// <summary>Whether a handler of a projection runs in this process now.</summary>
    internal virtual bool RunsHandlerOf(string name) => false;

    private static KeyNotFoundException Unknown(string name) =>
        new($"The journal has no projection '{name}'. A projection appears when a node first starts it.");

    private async Task<byte[]> KeyAsync(string name, CancellationToken token)
    {
        var key = KeyOf(name);
        await RegisteredAsync(name).WaitAsync(token).ConfigureAwait(false);
        return key;
    }

    private async Task ResetWithoutRepeatsAsync(string name, long afterOffset, CancellationToken token)
    {
        try
        {
            await ChangeAsync(
                    name, own => new ResetProjection(own, afterOffset) { DropsRepeats = true }, token)
                .ConfigureAwait(false);
        }
        catch (CommandNotAppliedException e) when (e.Kind == FailureKind.Permanent)
        {
            throw new CommandNotAppliedException(
                $"The projection '{name}' was not reset. {e.Message.TrimEnd('.')}. Before feature level 7, a "
                + "reset repeats the projection's emitted events and reminders. If it has none, or if you "
                + "want them again, pass --repeat-effects, or repeatEffects: true.",
                e)
            { Kind = e.Kind };
        }
    }

    private async Task ChangeAsync(string name, Func<byte[], ProjectionCommand> make, CancellationToken token)
    {
        var command = make(await KeyAsync(name, token).ConfigureAwait(false));
        var reply = await Journal.ExecuteAsync(command, token).ConfigureAwait(false);
        if (reply is UnknownProjection) throw Unknown(name);
        var mistake = (reply, command) switch
        {
            (UnknownOffset, ResetProjection reset) =>
                $"The offset {reset.AfterOffset} is beyond the journal's end, or was lost. Nothing was "
                + "reset.",
            (NotPending, SkipEvent skip) =>
                $"The projection '{name}' has no event at offset {skip.Offset}, or has passed it. Nothing "
                + "was skipped. Its status names the events that it waits at.",
            (NotReached behind, SkipEvent skip) =>
                $"The projection '{name}' has stored offset {behind.Offset}, and has events before offset "
                + $"{skip.Offset} left. Nothing was skipped. Skip the event when its status names it.",
            _ => null,
        };
        if (mistake is not null) throw new ArgumentOutOfRangeException(null, mistake);
    }

    private async IAsyncEnumerable<(byte[] Key, byte[] Value)> PairsOfAsync(
        string name, Func<byte[], ListStored> make, [EnumeratorCancellation] CancellationToken token)
    {
        await GetStatusAsync(name, token).ConfigureAwait(false);
        await foreach (var pair in PairsAsync(make(KeyOf(name)), token).ConfigureAwait(false))
            yield return pair;
    }

    private async IAsyncEnumerable<(byte[] Key, byte[] Value)> PairsAsync(
        ListStored query, [EnumeratorCancellation] CancellationToken token)
    {
        while (true)
        {
            var page = await Journal.QueryAsync(query, token).ConfigureAwait(false);
            var pairs = page.ReadPairs();
            foreach (var pair in pairs) yield return pair;
            if (page.Bytes.Length < PairPage.FullBytes) break;

            byte[] afterLast = [.. pairs[^1].Key, 0];
            query = query with { From = afterLast };
        }
    }
}
