using System.Buffers;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;

namespace RaftAkka.Campaigns.Messages;

/// <summary>Makes names, and searches files for them. They are random, so LZ4 does not hide them.</summary>
internal sealed class OwnerNames
{
    private const string Letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    private const FileShare Shared = FileShare.ReadWrite | FileShare.Delete;

    private readonly ConcurrentBag<string> _names = [];

    public string Add()
    {
        var name = RandomNumberGenerator.GetString(Letters, length: 24);
        _names.Add(name);
        return name;
    }

    /// <summary>The files below a folder that have any of the names, relative to it.</summary>
    public List<string> FindIn(string folder)
    {
        var names = SearchValues.Create([.. _names], StringComparison.Ordinal);
        while (true)
        {
            try
            {
                return
                [
                    .. Directory.GetFiles(folder, "*", SearchOption.AllDirectories)
                        .Where(file => Read(file).AsSpan().ContainsAny(names))
                        .Select(file => Path.GetRelativePath(folder, file)),
                ];
            }
            catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
            {
                // The names may have moved to a file that the list lacks.
                if (!Directory.Exists(folder)) throw;
            }
        }
    }

    // A lock file is empty, and refuses readers.
    private static string Read(string path)
    {
        if (new FileInfo(path).Length == 0) return "";

        using var file = File.Open(path, FileMode.Open, FileAccess.Read, Shared);
        var bytes = new byte[file.Length];
        file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);

        // Most of a segment of the log is zeros.
        return Encoding.Latin1.GetString(bytes, 0, bytes.AsSpan().LastIndexOfAnyExcept((byte)0) + 1);
    }
}
