using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Rocks;

/// <summary>
/// The file <c>CONTENTS</c> of a checkpoint. RocksDB notices a missing table only when it reads there, and
/// takes a shortened manifest for an older state, so the engine checks the files against this list.
/// </summary>
/// <remarks>
/// Lines of text: a SHA-256 of the other lines and of the manifest, the format and the deleted bytes, and
/// the name and length of each file.
/// </remarks>
/// <param name="Files">RocksDB's files, by their names in the checkpoint.</param>
/// <param name="DeletedBytes">An estimate of the deleted data that the tables still hold.</param>
/// <param name="HasTwoFamilies">Whether the database has two <see cref="ColumnFamilies"/>.</param>
internal sealed record CheckpointContents(
    IReadOnlyList<CheckpointFile> Files, long DeletedBytes, bool HasTwoFamilies)
{
    public const string Name = "CONTENTS";

    private const string OneFamily = "format-1";

    // Releases up to 0.4.0 would read such a database without its second family. They refuse this format.
    private const string TwoFamilies = "format-2";

    public static bool IsTable(CheckpointFile file) => file.Path.EndsWith(".sst", StringComparison.Ordinal);

    public static bool IsManifest(CheckpointFile file) =>
        file.Path.StartsWith("MANIFEST-", StringComparison.Ordinal);

    /// <summary>Reads the list of a checkpoint, and checks the files.</summary>
    /// <exception cref="IOException">A file is missing or damaged.</exception>
    public static CheckpointContents ReadAndCheck(string directory)
    {
        var bytes = File.ReadAllBytes(Path.Combine(directory, Name));
        var text = Encoding.UTF8.GetString(bytes);
        if (text.Contains("\nformat-", StringComparison.Ordinal)
            && !text.Contains($"\n{OneFamily} ", StringComparison.Ordinal)
            && !text.Contains($"\n{TwoFamilies} ", StringComparison.Ordinal))
            throw new IOException($"the file {Name} is damaged, or a later version has written it");

        var lines = text.TrimEnd('\n').Split('\n').Skip(1).Select(Parse).ToList();
        if (lines is not [{ Path: OneFamily or TwoFamilies } head, .. var files]
            || files.Count(IsManifest) != 1)
            throw new DamageException($"the file {Name} is damaged");

        foreach (var (name, length) in files)
        {
            var file = new FileInfo(Path.Combine(directory, name));
            if (!file.Exists) throw new FileNotFoundException($"the file {name} is missing");
            if (file.Length != length)
                throw new DamageException($"the file {name} has {file.Length} bytes instead of {length}")
                {
                    Changed = name,
                };
        }

        var contents = new CheckpointContents(files, head.Bytes, HasTwoFamilies: head.Path == TwoFamilies);
        return contents.Encode(directory).AsSpan().SequenceEqual(bytes)
            ? contents
            : throw new DamageException($"the file {files.Single(IsManifest).Path} or {Name} is damaged");
    }

    /// <summary>The bytes of the list, for a directory that has the files.</summary>
    public byte[] Encode(string directory)
    {
        var head = new CheckpointFile(HasTwoFamilies ? TwoFamilies : OneFamily, DeletedBytes);
        var lines = Encoding.UTF8.GetBytes(string.Concat(Files.Prepend(head)
            .Select(file => FormattableString.Invariant($"{file.Path} {file.Bytes}\n"))));
        var manifest = File.ReadAllBytes(Path.Combine(directory, Files.Single(IsManifest).Path));
        var hash = Convert.ToHexStringLower(SHA256.HashData([.. lines, .. manifest]));
        return [.. Encoding.UTF8.GetBytes($"{hash}\n"), .. lines];
    }

    private static CheckpointFile Parse(string line) =>
        line.Split(' ') is [var name, var number]
        && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var bytes)
        && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '.')
            ? new CheckpointFile(name, bytes)
            : throw new DamageException($"the file {Name} is damaged");

    /// <summary>The files are not those that were written.</summary>
    public sealed class DamageException(string message) : IOException(message)
    {
        /// <summary>The file whose length has changed, also under its other names.</summary>
        public string? Changed { get; init; }
    }
}
