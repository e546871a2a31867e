using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace RaftAkka.Settings;

/// <summary>
/// Finds HOCON that refers to itself. Akka's parser accepts such a cycle, and creates one for each
/// <c>${?NAME}</c>. Akka's classes then follow it until the stack overflows, as in <c>GetConfig</c>.
/// </summary>
internal sealed class HoconCycles
{
    private readonly HashSet<object> _entered = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<object> _left = new(ReferenceEqualityComparer.Instance);

    /// <summary>Call this before anything else reads an application's HOCON.</summary>
    /// <exception cref="RaftConfigurationException">It has a cycle; the message names the key.</exception>
    public static void Refuse(Config config)
    {
        if (MistakeIn(config) is { } mistake)
            throw new RaftConfigurationException("The actor system's HOCON", [mistake]);
    }

    /// <summary>The error message for a cycle, even in an overridden value; null if there is none.</summary>
    public static string? MistakeIn(Config config)
    {
        var search = new HoconCycles();
        for (var layer = config; layer is not null; layer = layer.Fallback)
            if (search.Find(layer.Root, path: "", first: null) is { } path)
                return $"{path.TrimStart('.')} refers to itself. Akka's parser reads no environment "
                    + "variables, and takes each ${?NAME} for such a reference. Write the value itself, or "
                    + "move the HOCON to a file, and load that with RaftConfigFile.Load.";
        return null;
    }

    // Returns the path of the first substitution on the way into a cycle.
    private string? Find(object? element, string path, string? first)
    {
        if (element is null or HoconLiteral || _left.Contains(element)) return null;
        if (!_entered.Add(element)) return first ?? path;

        IEnumerable<string?> inside = element switch
        {
            HoconValue value => value.Values.Select(part => Find(part, path, first)),
            HoconObject section => section.Items.Select(one => Find(one.Value, $"{path}.{one.Key}", first)),
            HoconArray list => list.Select(item => Find(item, path, first)),
            HoconSubstitution substitution => [Find(substitution.ResolvedValue, path, first ?? path)],
            _ => [],
        };
        var cycle = inside.FirstOrDefault(found => found is not null);
        _left.Add(element);
        return cycle;
    }
}
