namespace RaftAkka.Protocol.Membership;

/// <summary>The choice of the target for a leadership transfer (dissertation §3.10).</summary>
internal static class TransferRule
{
    /// <summary>
    /// The best target: the other voter with the highest priority; among equals the one with the longest log,
    /// then the one with the lowest id. A target that is behind catches up before the transfer.
    /// </summary>
    /// <param name="configuration">The current configuration.</param>
    /// <param name="leader">The current leader.</param>
    /// <param name="matched">
    /// Returns the last index at which a server's log agrees with the leader's; null if the server has not
    /// answered recently.
    /// </param>
    /// <returns>The target; null if there is none.</returns>
    public static ServerId? Best(Configuration configuration, ServerId leader, Func<ServerId, LogIndex?> matched)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        ArgumentNullException.ThrowIfNull(matched);

        return configuration.Members
            .Where(member => member.IsVoter && member.Id != leader)
            .Select(member => (member.Id, member.Priority, Match: matched(member.Id)))
            .Where(target => target.Match is not null)
            .OrderByDescending(target => target.Priority)
            .ThenByDescending(target => target.Match!.Value)
            .Select(target => (ServerId?)target.Id)
            .FirstOrDefault();
    }

    /// <summary>Why a leader cannot transfer leadership to a server; null if it can.</summary>
    /// <param name="configuration">The current configuration.</param>
    /// <param name="leader">The current leader.</param>
    /// <param name="target">The target.</param>
    public static string? Problem(Configuration configuration, ServerId leader, ServerId target)
    {
        ArgumentNullException.ThrowIfNull(configuration);

        if (target == leader) return $"'{target}' is already the leader";
        if (configuration.Find(target) is null) return $"'{target}' is not a member of {configuration}";
        return configuration.IsIncomingVoter(target) ? null : $"'{target}' does not vote, so it cannot lead";
    }
}
