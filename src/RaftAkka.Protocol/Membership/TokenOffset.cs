using System.Globalization;

namespace RaftAkka.Protocol.Membership;

/// <summary>
/// What a cluster adds to a log index to make a leader's fencing token. After a restore or a recovery, the
/// log repeats the indexes that were lost. So the tokens then continue from the time, which runs faster than
/// any log, whichever backups are restored in whichever order.
/// </summary>
/// <param name="Value">The number; 0 in a cluster that has lost nothing.</param>
internal readonly record struct TokenOffset(long Value)
{
    public static readonly TokenOffset None;

    private const string Prefix = "tokens.offset.";

    // Until 2040, a token is below 10^14.
    private const long TicksPerToken = 5 * TimeSpan.TicksPerMicrosecond;

    private static readonly DateTimeOffset Start = new(2025, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public bool IsLaterThan(TokenOffset other) => Value > other.Value;

    public long TokenAt(LogIndex index) => Value + index.Value;

    /// <summary>The offset for a log that has lost all entries after one.</summary>
    public TokenOffset AfterLoss(LogIndex last, DateTimeOffset now) =>
        new(Math.Max(Value + 1, ((now - Start).Ticks / TicksPerToken) - last.Value));

    /// <summary>The offset as it is stored, for the reason in <see cref="FoundingId.ToRemoved"/>.</summary>
    public ServerId ToRemoved() => new(Prefix + Value.ToString(CultureInfo.InvariantCulture));

    /// <summary>The reverse of <see cref="ToRemoved"/>; none for the id of a server.</summary>
    public static TokenOffset FromRemoved(ServerId id) =>
        id.Value.StartsWith(Prefix, StringComparison.Ordinal)
        && long.TryParse(id.Value[Prefix.Length..], NumberStyles.None, null, out var value)
        && new TokenOffset(value) is var offset && offset.ToRemoved() == id
            ? offset
            : None;
}
