using RaftAkka.Protocol.Membership;

namespace RaftAkka.Peers;

/// <summary>
/// The members' addresses in <c>peers/addresses</c>, if the settings lack some. A server whose log is damaged
/// asks there.
/// </summary>
/// <param name="directory">The data directory.</param>
/// <param name="configured">The addresses in the settings.</param>
internal sealed class AddressBook(string directory, IReadOnlyCollection<string> configured)
{
    private readonly HintFile _file = new(directory, "addresses", lines => lines.Except(configured).Any());

    public IReadOnlyList<string> Read() => _file.Latest is { Count: > 0 } latest
        ? latest
        : [.. _file.Read().Take(2 * Configuration.MembersMax).Where(Addresses.IsAddress)];

    /// <summary>Call with the members of each view that comes from a log. Never waits for the disk.</summary>
    public void Write(IEnumerable<MemberAddress> members) =>
        _file.Write([.. members.Select(member => member.Address).Distinct()]);

    internal void Flush() => _file.Flush();
}
