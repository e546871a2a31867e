using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Snapshots;
using RaftAkka.UserCode;

namespace RaftAkka.Machine;

/// <summary>
/// Applies committed entries in order and each command once, and answers the waiting clients. It owns the
/// replicated state outside the state machine: the sessions and the configuration. It needs no actor context.
/// </summary>
internal sealed class EntryApplier(MachineFeatures features, IActorRef host, StateOnDisk? disk = null)
{
    // The largest batch that counts as short for a state on disk: about a dozen events, each of which may
    // need a disk read.
    private const int ShortBytesOnDiskMax = 4096;

    private readonly IStateMachine _machine = features.Machine;
    private readonly MachineTime _clock = new(features.Timed);
    private readonly Func<ReadOnlySpan<byte>, bool> _isLong =
        command => features.CostOf(command) != RequestCost.Short;

    private ReadOnlyMemory<byte> _configuration;

    /// <summary>The last applied entry.</summary>
    public EntryId Last { get; private set; }

    /// <summary>The size of all entries that this object has applied.</summary>
    public long AppliedBytes { get; private set; }

    public SessionTable Sessions { get; private set; } = new();

    /// <summary>Whether the state is unusable until a snapshot replaces it.</summary>
    public bool IsSuspended { get; private set; }

    public SessionsNow SessionsNow => new(Sessions.Count, Sessions.Time, _clock.NextTick);

    /// <summary>The head of a snapshot of the current state.</summary>
    public SnapshotHead Head => new(Last, _configuration) { Label = features.Label };

    /// <summary>Whether applying the entries may take a millisecond or more.</summary>
    public bool IsLong(ApplyEntries apply)
    {
        if (IsSuspended) return false;
        if (features.LongRequests is null) return disk is not null;
        if (disk is not null && MayWaitFor(disk, apply)) return true;

        // Without an enumerator, because this runs for every write.
        var entries = apply.Entries;
        for (var i = 0; i < entries.Count; i++)
        {
            var kind = entries[i].Kind;
            if (kind == EntryKind.Commands && CommandBatch.Any(entries[i].Payload.Span, _isLong)) return true;
            if (kind == EntryKind.Clock && _clock.HasTimeouts) return true;
            if (kind == EntryKind.LeaderCommand && disk is not null) return true;   // Data loss moves events.
        }

        return false;
    }

    public void Apply(ApplyEntries apply, IActorRef server)
    {
        var (before, answered, wantsSnapshot) = (Last.Index, 0, false);
        var wasOpen = features.Guard is { RequiresLogin: false };
        try
        {
            if (!IsSuspended && disk is not null) wantsSnapshot = ApplyOnDisk(disk, apply, ref answered);
            else if (!IsSuspended) ApplyAndAnswer(apply, ref answered);
        }
        catch (UnknownCommandException e)
        {
            // The state may include a part of this entry.
            Suspend(UserFailure.Printable(e).Message, server);
        }

        var closes = wasOpen && features.Guard!.RequiresLogin;
        if (Last.Index > before)
            server.Tell(new Applied(Last.Index, SessionsNow, wantsSnapshot) { TurnsLoginOn = closes }, host);
        if (answered == apply.Waiters.Count) return;

        Invariant.Holds(IsSuspended, "every waiting client waits for an entry that was applied");
        server.Tell(new ClientsNotServed([.. apply.Waiters.Skip(answered)], []), host);
    }

    /// <summary>Stops commands, queries and snapshots until a snapshot replaces the state.</summary>
    public void Suspend()
    {
        IsSuspended = true;
        disk?.Withhold();
    }

    /// <summary>Suspends the machine, and tells the server why.</summary>
    public void Suspend(string reason, IActorRef server)
    {
        Suspend();
        server.Tell(new MachineSuspended(reason), host);
    }

    /// <summary>Resumes after the machine has restored a snapshot.</summary>
    public void ResumeFrom(SnapshotHead head, SessionTable sessions)
    {
        (Last, _configuration, Sessions, IsSuspended) = (head.Last, head.Configuration, sessions, false);
        features.Results.Clear();
    }

    // Any command may block on the disk. Take that risk on the calling thread only if a client is waiting,
    // and only if the disk has already synced these entries, which shows that it is keeping up.
    private static bool MayWaitFor(StateOnDisk state, ApplyEntries apply) =>
        apply.Waiters.Count == 0 || !apply.AreDurableHere || apply.Entries.RecordBytes > ShortBytesOnDiskMax
        || state.SharedLevel != apply.SharedLevel;

    private bool ApplyOnDisk(StateOnDisk state, ApplyEntries apply, ref int answered)
    {
        lock (state.InUse)
        {
            var copy = state.Copy;
            try
            {
                state.Withhold();
                state.OnSharedLevel(apply.SharedLevel);
                ApplyAndAnswer(apply, ref answered);
                state.EndBatch(Last);
                return state.IsImported || copy.WantsCheckpoint;
            }
            catch (Exception)
            {
                state.ThrowIfFailed();
                throw;
            }
        }
    }

    private void ApplyAndAnswer(ApplyEntries apply, ref int answered)
    {
        foreach (var entry in apply.Entries)
        {
            Invariant.Holds(entry.Index == Last.Index.Next, "entries are applied in order, each once");

            var isAwaited = answered < apply.Waiters.Count && apply.Waiters[answered].Index == entry.Index;
            var results = Apply(entry, isAwaited);
            disk?.ThrowIfFailed();
            Last = new EntryId(entry.Term, entry.Index);
            AppliedBytes += entry.Record.Length;
            if (!isAwaited) continue;

            var waiter = apply.Waiters[answered++];
            waiter.From.Tell(new ProposalApplied(waiter.Batch, entry.Index, results), host);
        }
    }

    private CommandResult[] Apply(LogEntry entry, bool isAwaited)
    {
        switch (entry.Kind)
        {
            case EntryKind.Commands:
                if (!CommandBatch.TryDecode(entry.Payload, out var batch)) throw Undecodable(entry);
                var results = Sessions.Apply(entry, batch, _machine, isAwaited || features.HasResultsInBytes);
                if (features.HasResultsInBytes) features.Results.Add(entry, results);
                return results;

            case EntryKind.Configuration:
                // A copy, so that snapshots do not keep the message's buffer in memory.
                _configuration = entry.Payload.ToArray();
                return [];

            case EntryKind.RegisterSession:
                Sessions.Register(entry.Index);
                return [];

            case EntryKind.OpenSession:
                if (!SessionOpening.TryDecode(entry.Payload.Span, out var opening)) throw Undecodable(entry);
                Sessions.Register(entry.Index, opening.Token, opening.Owner);
                return [];

            case EntryKind.CloseSession:
                if (!SessionClosing.TryDecode(entry.Payload.Span, out var closing)) throw Undecodable(entry);
                Sessions.Close(closing.Session);
                return [];

            case EntryKind.LeaderCommand:
                var own = LeaderCommand.Decode(entry.Payload.Span) ?? throw Undecodable(entry);

                // A restore assumes that an empty backup without a label comes from a journal. So the
                // restore's commands can reach another kind of state machine, which must not apply them.
                if (!own.IsFromRestore || features.Journal is not null)
                    _machine.Apply(own.AsCommitted(entry));
                return [];

            case EntryKind.Clock:
                _clock.Tick(entry, Sessions);
                return [];

            case EntryKind.Digest:
                if (LoggedDigest.Decode(entry.Payload.Span) is { } digest) features.Results.OnLogged(digest);
                return [];

            case EntryKind.NoOp:
                return [];

            default:
                throw new InvariantBrokenException(
                    $"entry {entry} has a kind that this version does not support");
        }
    }

    private static InvariantBrokenException Undecodable(LogEntry entry) =>
        new($"entry {entry} cannot be decoded, although a leader has encoded or checked it");
}
