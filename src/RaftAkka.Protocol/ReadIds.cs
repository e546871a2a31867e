namespace RaftAkka.Protocol;

/// <summary>
/// The number of a round in which a leader confirms its leadership (dissertation §6.4). Rounds count from 1
/// in every term. An answer to a round proves that there was no leader of a later term when the round began.
/// </summary>
/// <param name="Value">The number; 0 before the first round, and in answers that confirm no round.</param>
internal readonly record struct ReadRound(long Value) : IComparable<ReadRound>
{
    /// <summary>No round.</summary>
    public static readonly ReadRound None;

    /// <summary>The round after this one.</summary>
    public ReadRound Next => new(Value + 1);

    /// <inheritdoc/>
    public int CompareTo(ReadRound other) => Value.CompareTo(other.Value);

    /// <inheritdoc/>
    public override string ToString() => Value.ToString(System.Globalization.CultureInfo.InvariantCulture);

    /// <summary>Whether the left round began before the right one.</summary>
    public static bool operator <(ReadRound left, ReadRound right) => left.Value < right.Value;

    /// <summary>Whether the left round began after the right one.</summary>
    public static bool operator >(ReadRound left, ReadRound right) => left.Value > right.Value;

    /// <summary>Whether the left round is the right one, or began before it.</summary>
    public static bool operator <=(ReadRound left, ReadRound right) => left.Value <= right.Value;

    /// <summary>Whether the left round is the right one, or began after it.</summary>
    public static bool operator >=(ReadRound left, ReadRound right) => left.Value >= right.Value;
}

/// <summary>
/// The number of a follower's request for a read index. It is unique for a server, also across restarts, so
/// that a late answer to an old request is not taken for a new one.
/// </summary>
/// <param name="Value">The number.</param>
internal readonly record struct ReadId(long Value)
{
    /// <summary>The number of the next request.</summary>
    public ReadId Next => new(Value + 1);

    /// <inheritdoc/>
    public override string ToString() => Value.ToString(System.Globalization.CultureInfo.InvariantCulture);
}
