using System.Buffers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Sessions;

namespace RaftAkka.Wire;

/// <summary>
/// Checks the fields of received messages. An error names the message and the field, but not the value, which
/// is untrusted and would go into a log.
/// </summary>
internal static class Fields
{
    private static readonly SearchValues<char> NameCharacters =
        SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_");

    public static long Number(string manifest, string field, long value) =>
        value is >= 0 and <= WireLimits.NumberMax
            ? value
            : throw new WireFormatException(manifest, $"{field} is not between 0 and 2^60");

    public static int Count(string manifest, string field, int value) =>
        value >= 0 ? value : throw new WireFormatException(manifest, $"{field} is negative");

    /// <summary>Reads milliseconds since 1970, of which 0 is no time.</summary>
    public static DateTimeOffset? Time(string manifest, string field, long value) =>
        Number(manifest, field, value) > DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? throw new WireFormatException(manifest, $"{field} is beyond the calendar")
            : value == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(value);

    public static Term Term(string manifest, string field, long value) => new(Number(manifest, field, value));

    public static LogIndex Index(string manifest, string field, long value) => new(Number(manifest, field, value));

    public static DiskId Disk(string manifest, long value) => new(Number(manifest, "the disk", value));

    public static MemberRole MemberRole(string manifest, string field, int value) =>
        Known((MemberRole)value, Protocol.Membership.MemberRole.Unknown) is var role and not Protocol.Membership.MemberRole.Unknown
            ? role
            : throw new WireFormatException(manifest, $"{field} is unknown to this version");

    /// <summary>
    /// Replaces an unknown value from a later release, so that a client can use the rest of the message.
    /// </summary>
    public static T Known<T>(T value, T unknown) where T : struct, Enum => Enum.IsDefined(value) ? value : unknown;

    public static SessionId Session(string manifest, string field, long index, ulong tokenHigh, ulong tokenLow) =>
        new(Number(manifest, field, index), new SessionToken(tokenHigh, tokenLow));

    public static ReadRound Round(string manifest, long value) => new(Number(manifest, "the round", value));

    public static ReadId ReadId(string manifest, long value) => new(Number(manifest, "the id", value));

    public static EntryId EntryId(string manifest, string field, Proto.EntryId? value)
    {
        value = Present(manifest, field, value);
        return new EntryId(Term(manifest, field, value.Term), Index(manifest, field, value.Index));
    }

    public static ServerId Server(string manifest, string field, string value) => new(Name(manifest, field, value));

    public static ClusterId Cluster(string manifest, string field, string value) => new(Name(manifest, field, value));

    public static GroupName Group(string manifest, string field, string value) => new(Name(manifest, field, value));

    public static string Client(string manifest, string field, string value) =>
        Name(manifest, field, value, WireLimits.ClientNameLengthMax);

    // Check before calling the constructor, whose exception would quote the name.
    private static string Name(
        string manifest, string field, string value, int lengthMax = WireLimits.NameLengthMax) =>
        value.Length > 0 && value.Length <= lengthMax && !value.AsSpan().ContainsAnyExcept(NameCharacters)
            ? value
            : throw new WireFormatException(manifest,
                $"{field} is not a name of 1 to {lengthMax} letters, digits, dots, dashes or underscores");

    /// <summary>An address in the form <c>host:port</c>, to which a server or client can connect.</summary>
    public static string Address(string manifest, string field, string value) => Addresses.IsAddress(value)
        ? value
        : throw new WireFormatException(manifest, $"{field} is not a host and a port");

    public static string Text(string manifest, string field, string value) =>
        value.Length <= WireLimits.TextLengthMax
            ? value
            : throw new WireFormatException(manifest, $"{field} is longer than {WireLimits.TextLengthMax} characters");

    public static IReadOnlyList<string> Texts(
        string manifest, string field, string fields, IReadOnlyCollection<string> values, int countMax) =>
        values.Count <= countMax
            ? [.. values.Select(value => Text(manifest, field, value))]
            : throw new WireFormatException(manifest, $"there are more than {countMax} {fields}");

    /// <summary>
    /// Truncates a text to the maximum length, because a receiver would reject a message with a longer one.
    /// </summary>
    public static string CutText(string value) =>
        value.Length <= WireLimits.TextLengthMax ? value : value[..(WireLimits.TextLengthMax - 1)] + "…";

    public static IReadOnlyList<SequenceNumber> Causes(string manifest, IReadOnlyCollection<long> values) =>
        values.Count <= WireLimits.CausesMax
            ? [.. values.Select(value => new SequenceNumber(Number(manifest, "a cause", value)))]
            : throw new WireFormatException(manifest, $"there are more than {WireLimits.CausesMax} causes");

    public static CommandStatus Status(long value) => value is >= 0 and <= byte.MaxValue
        ? Known((CommandStatus)value, CommandStatus.Unknown)
        : CommandStatus.Unknown;

    public static ReadConsistency Consistency(string manifest, string field, long value) =>
        value is >= 0 and <= byte.MaxValue && Enum.IsDefined((ReadConsistency)value)
            ? (ReadConsistency)value
            : throw Unknown(manifest, field);

    public static RefusalReason Reason(Proto.RefusalReason value) => (int)value is >= 0 and <= byte.MaxValue
        ? Known((RefusalReason)value, RefusalReason.Unknown)
        : RefusalReason.Unknown;

    public static ServerRole Role(Proto.ServerRole value) => (int)value is >= 0 and <= byte.MaxValue
        ? Known((ServerRole)value, ServerRole.Unknown)
        : ServerRole.Unknown;

    /// <summary>
    /// Replaces an unknown state from a later release, so that the rest of the message can be used.
    /// </summary>
    public static DiskState Disk(Proto.DiskState value) =>
        (int)value is >= 0 and <= byte.MaxValue && Enum.IsDefined((DiskState)value) ? (DiskState)value : DiskState.Unknown;

    public static T Present<T>(string manifest, string field, T? value) where T : class =>
        value ?? throw new WireFormatException(manifest, $"{field} is missing");

    private static WireFormatException Unknown(string manifest, string field) =>
        new(manifest, $"{field} is a value that this release does not know");
}
