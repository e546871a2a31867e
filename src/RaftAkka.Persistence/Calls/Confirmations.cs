using System.Collections.ObjectModel;
using RaftAkka.Client;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Calls;

/// <summary>What the journal has said about an actor, at a moment after the actor asked.</summary>
/// <param name="IsCurrent">
/// Whether the actor's recovery and its acknowledged writes are the whole history of its persistence id.
/// </param>
/// <param name="StoredIds">Those of the command ids in question that the persistence id has.</param>
internal sealed record Confirmation(bool IsCurrent, IReadOnlySet<string> StoredIds)
{
    /// <summary>Whether the actor is not current, and its id was erased after its recovery.</summary>
    public bool IsErased { get; init; }
}

/// <summary>Tells an actor whether it is up to date, by a linearizable read and without a clock.</summary>
internal static class Confirmations
{
    /// <summary>No write of the actor may be open until this call ends.</summary>
    /// <param name="actor">A history that has an <see cref="ActorHistory.Offset"/>.</param>
    /// <param name="commandIds">Up to <see cref="JournalLimits.CommandIdsMax"/> ids to look up.</param>
    /// <param name="token">Ends the wait.</param>
    /// <exception cref="RaftClientException">The journal has not answered.</exception>
    public static async Task<Confirmation> ConfirmAsync(
        ActorHistory actor, IReadOnlyList<string> commandIds, CancellationToken token)
    {
        var asked = Encode(commandIds);
        while (true)
        {
            var offset = actor.Offset!.Value;
            var status = await actor.ReadStatusAsync(asked, token).ConfigureAwait(false);
            var stored = Decode(status.StoredIds.Span);
            var isErased = status.Gaps.ErasedAt > offset;
            if (status.Highest < actor.Highest || status.Highest > actor.Known)
                return new Confirmation(IsCurrent: false, stored) { IsErased = isErased };
            if (status.Highest > 0 && actor.LoneSnapshot is { } lone
                && await lone.FindConflictAsync(token).ConfigureAwait(false) is not null)
                return new Confirmation(IsCurrent: false, stored) { IsErased = isErased };
            if (!isErased && !status.Gaps.HasLossSince(offset))
                return new Confirmation(IsCurrent: true, stored);

            // After an erase or a loss, the same number can stand for other events.
            if (!await actor.TryRenewOffsetAsync(token).ConfigureAwait(false))
                return new Confirmation(IsCurrent: false, stored) { IsErased = isErased };
        }
    }

    private static byte[] Encode(IReadOnlyList<string> commandIds)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(commandIds.Count, JournalLimits.CommandIdsMax);
        using var fields = new Packer();
        foreach (var commandId in commandIds) fields.Bytes(CommandIdText.Encode(commandId));
        return fields.ToArray();
    }

    private static IReadOnlySet<string> Decode(ReadOnlySpan<byte> stored)
    {
        if (stored.IsEmpty) return ReadOnlySet<string>.Empty;

        var commandIds = new HashSet<string>(StringComparer.Ordinal);
        for (var fields = new Unpacker(stored); fields.HasMore;) commandIds.Add(fields.Text());
        return commandIds;
    }
}
