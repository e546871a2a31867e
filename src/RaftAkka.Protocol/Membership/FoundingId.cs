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
    private const long OwnBits = uint.MaxValue;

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

    /// <summary>
    /// The id of a cluster that is restored from this one's backups. It keeps the upper half, so that the new
    /// cluster can show that it may continue them.
    /// </summary>
    /// <param name="random">A random number for the lower half.</param>
    public FoundingId Successor(long random)
    {
        var successor = new FoundingId((Value & ~OwnBits) | (random & OwnBits));
        return successor == this || successor == None ? Successor(random + 1) : successor;
    }

    /// <summary>Whether both clusters go back to one founding, through any number of restores.</summary>
    public bool IsRelatedTo(FoundingId other) => ((Value ^ other.Value) & ~OwnBits) == 0;

    /// <summary>Whether both ids are known, and differ.</summary>
    public bool Contradicts(FoundingId other) => this != None && other != None && this != other;

    public override string ToString() => Value.ToString("x16", CultureInfo.InvariantCulture);
}
