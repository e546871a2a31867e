using RaftAkka.Log;

namespace RaftAkka.Operations;

/// <summary>Recognizes the formats in which people pack a backup, so that it is not called damaged.</summary>
internal static class Archives
{
    private const int TarMagicAt = 257;

    /// <exception cref="UnusableLogException">The file is an archive.</exception>
    public static void Refuse(IDisk folder, string name)
    {
        using var file = folder.Open(name);
        var start = new byte[TarMagicAt + 5];
        file.Read(0, start);
        if (FormatOf(start) is var (format, command))
            throw new UnusableLogException(
                $"{name} in {folder.Location} is a {format} file. Unpack it with '{command}', and restore "
                + "what it contains. Nothing was changed.");
    }

    private static (string Format, string Command)? FormatOf(byte[] start) => start switch
    {
        [0x1f, 0x8b, ..] => ("gzip", "gunzip"),
        [(byte)'P', (byte)'K', 3, 4, ..] => ("zip", "unzip"),
        [0x28, 0xb5, 0x2f, 0xfd, ..] => ("zstd", "unzstd"),
        [0xfd, (byte)'7', (byte)'z', (byte)'X', (byte)'Z', 0, ..] => ("xz", "unxz"),
        [(byte)'B', (byte)'Z', (byte)'h', ..] => ("bzip2", "bunzip2"),
        [0x04, 0x22, 0x4d, 0x18, ..] => ("lz4", "unlz4"),
        [(byte)'7', (byte)'z', 0xbc, 0xaf, ..] => ("7z", "7z x"),
        _ when !start.AsSpan().StartsWith("RaftSnap"u8) && start.AsSpan().EndsWith("ustar"u8) =>
            ("tar", "tar -xf"),
        _ => null,
    };
}
