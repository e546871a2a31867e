using System.Globalization;

namespace RaftAkka.Protocol.Membership;

/// <summary>
/// A random number that a cluster gets once. It tells the cluster from a later one with the same name.
/// </summary>
/// <param name="Value">The number; 0 if it is not known yet.</param>
internal readonly record struct FoundingId(long Value)
{
    public static readonly FoundingId None;

    private const string Prefix = "founded.";

    /// <summary>
    /// The id among a configuration's removed servers, where it is stored. Every release keeps that list, in
    /// snapshots and through a recovery, and a restore drops it.
    /// </summary>
    public ServerId ToRemoved() => new(Prefix + this);

    /// <summary>The reverse of <see cref="ToRemoved"/>; none for the id of a server.</summary>
    public static FoundingId FromRemoved(ServerId id) =>
        id.Value.StartsWith(Prefix, StringComparison.Ordinal)
        && long.TryParse(id.Value[Prefix.Length..], NumberStyles.AllowHexSpecifier, null, out var value)
        && value > 0 && new FoundingId(value).ToRemoved() == id
            ? new FoundingId(value)
            : None;

    /// <summary>Whether both ids are known, and differ.</summary>
    public bool Contradicts(FoundingId other) => this != None && other != None && this != other;

    public override string ToString() => Value.ToString("x16", CultureInfo.InvariantCulture);
}
