namespace RaftAkka.Protocol.Membership;

/// <summary>
/// Compares the lists of members in the settings of a new cluster's servers. The winner of the first election
/// writes its list to the log, so all lists must be the same before that.
/// </summary>
internal static class BootstrapLists
{
    /// <summary>Describes how two lists differ; null if they are equal.</summary>
    /// <param name="here">This server's list.</param>
    /// <param name="there">The other server's list.</param>
    public static string? Difference(Configuration here, Configuration there)
    {
        ArgumentNullException.ThrowIfNull(here);
        ArgumentNullException.ThrowIfNull(there);

        var differences = here.Members.Select(member => member.Id).Union(there.Members.Select(member => member.Id)).Order()
            .Select(server => Difference(server, here.Find(server), there.Find(server)))
            .OfType<string>().ToArray();
        return differences.Length == 0 ? null : string.Join("; ", differences);
    }

    private static string? Difference(ServerId server, Member? here, Member? there) => (here, there) switch
    {
        (null, { } only) => $"{server} ({only.Address}) is a member there, but not here",
        ({ } only, null) => $"{server} ({only.Address}) is a member here, but not there",
        ({ } mine, { } other) when mine.Address != other.Address => $"{server} is at {mine.Address} here, but at "
            + $"{other.Address} there",
        ({ } mine, { } other) when mine.Priority != other.Priority =>
            $"{server} has priority {mine.Priority} here, but {other.Priority} there",
        _ => null,
    };
}
