using System.Text.Json.Serialization;

namespace RaftAkka.Protocol;

/// <summary>The permanent id of a server. It is never reused for another server or another disk.</summary>
[JsonConverter(typeof(ServerIdConverter))]
public readonly record struct ServerId : IComparable<ServerId>
{
    private readonly string? _value;

    /// <summary>Creates an id of 1 to 64 letters, digits, dots, dashes or underscores.</summary>
    /// <exception cref="ArgumentException">The id is empty, too long, or contains another character.</exception>
    public ServerId(string value) => _value = Names.Checked(value, "a server id");

    /// <summary>The id's text; empty for a default value.</summary>
    public string Value => _value ?? "";

    /// <summary>
    /// The id with which the server began: <c>n2</c> for <c>n2.gen3</c>. A server that has lost its log rejoins
    /// under the next generation of its id.
    /// </summary>
    public ServerId WithoutGeneration() => Generations.Split(this).Name;

    /// <summary>Compares ids by their character codes, independently of the culture.</summary>
    public int CompareTo(ServerId other) => string.CompareOrdinal(Value, other.Value);

    /// <inheritdoc/>
    public override string ToString() => Value;

    /// <summary>Whether <paramref name="left"/> comes first.</summary>
    public static bool operator <(ServerId left, ServerId right) => left.CompareTo(right) < 0;

    /// <summary>Whether <paramref name="left"/> comes last.</summary>
    public static bool operator >(ServerId left, ServerId right) => left.CompareTo(right) > 0;

    /// <summary>Whether <paramref name="left"/> does not come last.</summary>
    public static bool operator <=(ServerId left, ServerId right) => left.CompareTo(right) <= 0;

    /// <summary>Whether <paramref name="left"/> does not come first.</summary>
    public static bool operator >=(ServerId left, ServerId right) => left.CompareTo(right) >= 0;
}

/// <summary>The id of a cluster, with which servers and clients reject messages from other clusters.</summary>
[JsonConverter(typeof(ClusterIdConverter))]
public readonly record struct ClusterId
{
    private readonly string? _value;

    /// <summary>Creates an id of 1 to 64 letters, digits, dots, dashes or underscores.</summary>
    /// <exception cref="ArgumentException">The id is empty, too long, or contains another character.</exception>
    public ClusterId(string value) => _value = Names.Checked(value, "a cluster id");

    /// <summary>The id's text; empty for a default value.</summary>
    public string Value => _value ?? "";

    /// <inheritdoc/>
    public override string ToString() => Value;
}

/// <summary>The name of a Raft group, and of its actor below <c>/user</c>.</summary>
[JsonConverter(typeof(GroupNameConverter))]
public readonly record struct GroupName
{
    private readonly string? _value;

    /// <summary>Creates a name of 1 to 64 letters, digits, dots, dashes or underscores.</summary>
    /// <exception cref="ArgumentException">The name is empty, too long, or contains another character.</exception>
    public GroupName(string value) => _value = Names.Checked(value, "a group name");

    /// <summary>The name's text; empty for a default value.</summary>
    public string Value => _value ?? "";

    /// <inheritdoc/>
    public override string ToString() => Value;
}

internal static class Names
{
    public const int LengthMax = 64;

    public static string Checked(string value, string what)
    {
        ArgumentNullException.ThrowIfNull(value);
        if (!IsValid(value))
            throw new ArgumentException(
                $"'{value}' is not {what}: expected 1 to {LengthMax} letters, digits, dots, dashes or underscores.",
                nameof(value));
        return value;
    }

    public static bool IsValid(string value) => value.Length is > 0 and <= LengthMax && value.All(IsAllowed);

    private static bool IsAllowed(char c) => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_';
}
