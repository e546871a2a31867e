// Only real nodes have this file, and nothing depends on its durability.
#pragma warning disable RS0030

using RaftAkka.Platform;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Peers;

/// <summary>
/// The members' addresses in <c>peers/addresses</c>, if the settings lack some. A server whose log is damaged
/// asks there. They are only hints, so the file is not synced, and a failure is ignored.
/// </summary>
/// <param name="directory">The data directory.</param>
/// <param name="configured">The addresses in the settings.</param>
internal sealed class AddressBook(string directory, IReadOnlyCollection<string> configured)
{
    private readonly FilePath _folder = new(Path.GetFullPath(Path.Combine(directory, "peers")));
    private readonly string _file = Path.Combine(directory, "peers", "addresses");
    private readonly Lock _writing = new();
    private volatile string[] _latest = [];
    private string[]? _flushed;

    public IReadOnlyList<string> Read() => _latest.Length > 0
        ? _latest
        : OrNone(
            () => [.. File.ReadLines(_file).Take(2 * Configuration.MembersMax).Where(Addresses.IsAddress)]);

    /// <summary>Call with the members of each view that comes from a log. Never waits for the disk.</summary>
    public void Write(IEnumerable<MemberAddress> members)
    {
        string[] addresses = [.. members.Select(member => member.Address).Distinct()];
        if (addresses.SequenceEqual(_latest)) return;

        _latest = addresses;
        ThreadPool.UnsafeQueueUserWorkItem(_ => Flush(), null);
    }

    internal void Flush() => OrNone(() =>
    {
        lock (_writing)
        {
            // While the file is rewritten, a reader finds it empty.
            var latest = _latest;
            if (ReferenceEquals(latest, _flushed)) return [];

            // A data directory that was deleted meanwhile must not come back.
            _flushed = latest;
            if (!Directory.Exists(directory) || !(File.Exists(_file) || latest.Except(configured).Any()))
                return [];

            FileSystems.Current.CreateDirectory(_folder, isOwnerOnly: true);
            File.WriteAllLines(_file, latest);
            return [];
        }
    });

    private static string[] OrNone(Func<string[]> use)
    {
        try
        {
            return use();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
