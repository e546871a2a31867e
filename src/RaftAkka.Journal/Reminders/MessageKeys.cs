using System.Globalization;

namespace RaftAkka.Persistence.Reminders;

/// <summary>
/// A message is a reminder with the key <c>$from/SENDER/POSITION</c>. The journal lists keys in their order,
/// so the first with a sender's prefix is that sender's oldest message.
/// </summary>
internal static class MessageKeys
{
    public const string Prefix = "$from/";

    /// <summary>
    /// The letter r sorts the key after the messages that an entity of 0.8.0 or before has left under the
    /// same id. Their position is two hexadecimal numbers of 16 digits, with a dot between them.
    /// </summary>
    public static string OfAggregate(string sender, long revision, int index) =>
        $"{Prefix}{Uri.EscapeDataString(sender)}/r{revision:x16}.{index:x4}";

    /// <summary>
    /// The number orders the messages. The rest of the key identifies the handled event by its offset and the
    /// hash of its id, so that a purge finds the message after that id's erase.
    /// </summary>
    public static string OfProjection(string sender, long number, long offset, byte[] idHash) =>
        $"{Prefix}{Uri.EscapeDataString(sender)}/p{number:x16}.{offset:x}.{Convert.ToHexStringLower(idHash)}";

    /// <summary>Parses the handled event from a key of <see cref="OfProjection"/>; null for other
    /// keys.</summary>
    public static (long Offset, byte[] IdHash)? CauseOf(string key) =>
        key[PrefixOf(key).Length..].Split('.') is [['p', ..], var offset, var hash]
        && long.TryParse(offset, NumberStyles.AllowHexSpecifier, null, out var parsed)
        && hash.Length % 2 == 0 && hash.All(char.IsAsciiHexDigit)
            ? (parsed, Convert.FromHexString(hash))
            : null;

    public static bool IsMessage(string key) => key.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>The persistence id of a message's sender; null for another reminder.</summary>
    public static string? SenderOf(string key) =>
        IsMessage(key) && key.LastIndexOf('/') is var end && end > Prefix.Length
            ? Uri.UnescapeDataString(key[Prefix.Length..end])
            : null;

    /// <summary>The key prefix shared by all messages of one sender. For other reminders, the whole
    /// key.</summary>
    public static string PrefixOf(string key) => IsMessage(key) ? key[..(key.LastIndexOf('/') + 1)] : key;
}
