using System.Text.Unicode;

namespace RaftAkka.Persistence.Formats;

/// <summary>A command's id has 1 to <see cref="JournalLimits.CommandIdBytesMax"/> bytes of UTF-8.</summary>
internal static class CommandIdText
{
    /// <exception cref="ArgumentException">The text is empty, too long, or no valid Unicode.</exception>
    public static byte[] Encode(string text) => text.Length > 0
        ? Packer.Name(text, "command id", JournalLimits.CommandIdBytesMax)
        : throw new ArgumentException("The command id is empty. Give it a text, or leave it out.");

    /// <exception cref="InvalidDataException">The bytes are no id.</exception>
    public static void Check(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length is 0 or > JournalLimits.CommandIdBytesMax || !Utf8.IsValid(bytes))
            throw new InvalidDataException(
                $"a command id has {bytes.Length} bytes; expected 1 to {JournalLimits.CommandIdBytesMax} "
                + "of valid UTF-8");
    }
}
