using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Decisions;

/// <summary>One order of outcomes by their expiry.</summary>
/// <param name="Now">Outcomes have expired up to this time. It never falls.</param>
/// <param name="UndeletedFrom">The first expired outcome that is not deleted yet; empty if none.</param>
internal readonly record struct ExpiryClock(long Now, byte[] UndeletedFrom)
{
    /// <summary>No outcome of its kind lies before this key.</summary>
    public byte[] FirstOutcome(char kind) =>
        UndeletedFrom is [] ? DecisionKeys.FirstOutcomeAfter(kind, Now) : UndeletedFrom;
}

/// <summary>The times by which outcomes expire, in ticks. The log's time can jump either way.</summary>
/// <param name="LogTime">The log's time when they last advanced.</param>
/// <param name="OfCallers">
/// Counts from 0, and only adds up short steps of the log's time. So a leader whose clock is a month ahead
/// lets no caller's answer expire, and a long pause between writes lets answers stay longer.
/// </param>
/// <param name="OfGenerated">
/// Takes the same steps, and is never behind the log's time, because a generated key has its expiry from its
/// instance's clock. If this one is ahead, the instance learns that, and generates later keys.
/// </param>
internal sealed record ExpiryClocks(long LogTime, ExpiryClock OfCallers, ExpiryClock OfGenerated)
{
    private const long StepMax = TimeSpan.TicksPerHour;

    // Each scan ends the engine's batch of puts.
    private const long StepMin = TimeSpan.TicksPerSecond;

    /// <summary>The longest retention, and the latest time that counts. Their sum is a valid time.</summary>
    public static readonly long TicksMax = StoredReminder.TicksMax / 3;

    public static ExpiryClocks Read(IStateReader view)
    {
        if (view.Find(DecisionKeys.Clocks) is not { } stored) return new(0, new(0, []), new(0, []));

        var fields = new Unpacker(stored);
        return new ExpiryClocks(
            fields.Number(), new(fields.Number(), fields.Bytes().ToArray()),
            new(fields.Number(), fields.Bytes().ToArray()));
    }

    public void Write(IStateWriter state)
    {
        using var value = new Packer();
        value.Number(LogTime).Number(OfCallers.Now).Bytes(OfCallers.UndeletedFrom);
        state.Put(
            DecisionKeys.Clocks, value.Number(OfGenerated.Now).Bytes(OfGenerated.UndeletedFrom).Written);
    }

    /// <param name="key">The result of <see cref="DecisionKeys.Key"/>.</param>
    public long NowFor(ReadOnlySpan<byte> key) =>
        (DecisionKeys.IsGenerated(key) ? OfGenerated : OfCallers).Now;

    /// <returns>The next times; null if too little has passed, and no deletion is unfinished.</returns>
    public (long OfCallers, long OfGenerated)? TimesAt(long logTime)
    {
        if (Math.Abs(logTime - LogTime) < StepMin && OfCallers.UndeletedFrom is []
            && OfGenerated.UndeletedFrom is [])
            return null;

        var step = Math.Clamp(logTime - LogTime, 0, StepMax);
        return (OfCallers.Now + step, Math.Max(OfGenerated.Now + step, Math.Min(logTime, TicksMax)));
    }
}
