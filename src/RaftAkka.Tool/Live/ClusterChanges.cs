using System.Globalization;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Tool.Live;

/// <summary>Says in sentences what has happened between two pictures of the cluster.</summary>
internal static class ClusterChanges
{
    public static IEnumerable<ClusterChange> Between(ClusterPicture before, ClusterPicture after)
    {
        foreach (var change in OfLeadership(before, after)) yield return change;

        foreach (var server in after.Servers)
        {
            var known = before.Servers.FirstOrDefault(other => other.Id == server.Id)
                ?? before.Servers.FirstOrDefault(other => IsSuccessor(server, other));
            foreach (var (text, isProblem) in known is null ? [Joined(server)] : OfServer(known, server))
                yield return new ClusterChange(after.At, text, isProblem);
        }

        foreach (var server in before.Servers)
            if (after.Servers.All(other => other.Id != server.Id && !IsSuccessor(other, server)))
                yield return new ClusterChange(after.At, $"{server.Id} was removed from the cluster");
    }

    // Without an id, a picture has the address in its place.
    private static bool IsSuccessor(ServerPicture later, ServerPicture earlier) =>
        later.Address == earlier.Address && Names.IsValid(later.Id) && Names.IsValid(earlier.Id)
        && new ServerId(later.Id).WithoutGeneration() == new ServerId(earlier.Id).WithoutGeneration();

    private static IEnumerable<ClusterChange> OfLeadership(ClusterPicture before, ClusterPicture after)
    {
        var term = after.Term.ToString(CultureInfo.InvariantCulture);
        if (after.Leader is { } leader && (leader != before.Leader || after.Term != before.Term))
            yield return new ClusterChange(after.At, $"{leader} leads in term {term}");
        else if (after.Leader is null && before.Leader is { } lost)
            yield return new ClusterChange(after.At, $"No server that answers knows a leader; it was {lost}", IsProblem: true);
        else if (after.Leader is null && after.Term > before.Term)
            yield return new ClusterChange(after.At, $"Election in term {term}");

        if (before.HasQuorum && !after.HasQuorum)
            yield return new ClusterChange(
                after.At, after.Observer is null ? "No quorum answers" : "This server reaches no quorum", IsProblem: true);
        else if (!before.HasQuorum && after.HasQuorum)
            yield return new ClusterChange(after.At, "A quorum serves clients");
    }

    private static (string Text, bool IsProblem) Joined(ServerPicture server) =>
        ($"{server.Id} joined the cluster as a {Name(server.Member)}", false);

    private static IEnumerable<(string Text, bool IsProblem)> OfServer(ServerPicture before, ServerPicture after)
    {
        var id = after.Id;
        if (id != before.Id && Generations.IsLater(new(id), new(before.Id)))
            yield return ($"{before.Id} has rejoined as {id}", true);
        if (after.Member != before.Member) yield return ($"{id} is now a {Name(after.Member)}", false);
        if (after.Address != before.Address && after.Address.Length > 0 && before.Address.Length > 0)
            yield return ($"{id} moved to {after.Address}", false);
        if (!after.IsAsked) yield break;

        if (after.SilentSeconds is not null)
        {
            if (before.SilentSeconds is null) yield return ($"{id} does not answer", true);
            yield break;
        }

        if (before.SilentSeconds is not null) yield return ($"{id} answers", false);
        if (after.Healing != before.Healing)
            yield return (
                after.Healing is { } step ? $"{id} lacks the cluster's data: {step}" : $"{id} has the cluster's data",
                after.Healing is not null);
        if (before.Role is not (null or ServerRole.Recovering) && after.SnapshotIndex > before.SnapshotIndex)
            yield return (string.Create(CultureInfo.InvariantCulture, $"{id} has a snapshot up to entry {after.SnapshotIndex:N0}"), false);
        if (after.Disk != before.Disk && before.Disk != DiskState.Unknown)
            yield return ($"The disk of {id} is {Name(after.Disk)}", after.Disk != DiskState.Healthy);
    }

    private static string Name<T>(T value) where T : struct, Enum => value.ToString().ToLowerInvariant();
}
