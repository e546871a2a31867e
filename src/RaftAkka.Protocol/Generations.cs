using System.Globalization;

namespace RaftAkka.Protocol;

/// <summary>
/// The ids of one server over its life: <c>n2</c>, <c>n2.gen2</c>, <c>n2.gen3</c>. To Raft each is another
/// server, so none counts with the votes or entries that an earlier one has forgotten.
/// </summary>
internal static class Generations
{
    private const string Separator = ".gen";

    // The length of the separator, and of the highest generation that a cluster can reach.
    private const int SuffixLengthMax = 9;

    public static (ServerId Name, int Generation) Split(ServerId id)
    {
        var at = id.Value.LastIndexOf(Separator, StringComparison.Ordinal);
        return at > 0 && id.Value.Length - at <= SuffixLengthMax
            && int.TryParse(
                id.Value.AsSpan(at + Separator.Length), NumberStyles.None, CultureInfo.InvariantCulture,
                out var generation)
            && generation > 1
                ? (new ServerId(id.Value[..at]), generation)
                : (id, 1);
    }

    /// <summary>Whether two ids are generations of one server.</summary>
    public static bool AreOfOneServer(ServerId one, ServerId other) =>
        one == other || Stem(one) == Stem(other);

    /// <summary>Whether an id is a later generation of the same server than another.</summary>
    public static bool IsLater(ServerId id, ServerId than) =>
        AreOfOneServer(id, than) && Split(id).Generation > Split(than).Generation;

    /// <summary>The member that people mean by an id: itself or its successor. Without one, the id.</summary>
    public static ServerId Resolve(ServerId id, IEnumerable<ServerId> members) => members
        .Where(member => member == id || IsLater(member, id))
        .DefaultIfEmpty(id).MinBy(member => Split(member).Generation);

    /// <summary>The first generation of an id that is later than all used ones.</summary>
    public static ServerId Next(ServerId id, IEnumerable<ServerId> used)
    {
        var last = used.Where(other => AreOfOneServer(id, other))
            .Select(other => Split(other).Generation).DefaultIfEmpty().Max();
        return last == 0
            ? id
            : new ServerId(string.Create(CultureInfo.InvariantCulture, $"{Stem(id)}{Separator}{last + 1}"));
    }

    // A long name is cut, so that its generations are valid ids.
    private static string Stem(ServerId id)
    {
        var name = Split(id).Name.Value;
        return name[..Math.Min(name.Length, Names.LengthMax - SuffixLengthMax)];
    }
}
