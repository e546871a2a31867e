using Akka.Configuration.Hocon;
using RaftAkka.Hocon;

namespace RaftAkka.Hosting.Plans;

/// <summary>A setting's value from code or from .NET's configuration.</summary>
/// <param name="Key">The setting's key in HOCON, without <c>raft</c> before it.</param>
/// <param name="Name">The name under which the user has written it, for messages.</param>
/// <param name="Value">The value. No text passes a parser.</param>
internal sealed record NamedValue(string Key, string Name, HoconValue Value)
{
    /// <summary>A text; null if it is empty, which means that it is not set.</summary>
    public static NamedValue? Text(string key, string name, string? text) =>
        string.IsNullOrEmpty(text) ? null : new(key, name, HoconTree.FromText(text));

    /// <summary>A list; null if it is empty.</summary>
    public static NamedValue? Texts(string key, string name, ICollection<string> texts) => texts.Count == 0
        ? null
        : new(key, name, HoconTree.FromItems(texts.Select(text => HoconTree.FromText(text))));

    /// <summary>The ids and addresses of servers; null if there are none.</summary>
    public static NamedValue? Members(IDictionary<string, string> addresses)
    {
        var items = addresses.Select(member => HoconTree.FromPaths(
            [("id", HoconTree.FromText(member.Key)), ("address", HoconTree.FromText(member.Value))]));
        return addresses.Count == 0 ? null : new("members", nameof(Members), HoconTree.FromItems(items));
    }
}
