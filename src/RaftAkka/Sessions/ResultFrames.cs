using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Wire;

namespace RaftAkka.Sessions;

/// <summary>Fits results into messages.</summary>
internal static class ResultFrames
{
    // The lowest batch-bytes-max. Smaller parts would cost more for their envelopes than for their results.
    private const int PartBytesMin = 1024;

    /// <summary>Splits the results of queries, in order. A larger result forms its own part.</summary>
    /// <param name="results">The results.</param>
    /// <param name="partBytes">The size of a part's encoded results, in bytes; 0 for one part.</param>
    /// <returns>At least one part.</returns>
    public static List<IReadOnlyList<CommandResult>> Split(
        IReadOnlyList<CommandResult> results, int partBytes)
    {
        if (partBytes == 0) return [results];

        var parts = new List<IReadOnlyList<CommandResult>>(1);
        var (start, bytes) = (0, 0L);
        for (var at = 0; at < results.Count; at++)
        {
            var size = BatchCodec.SizeOf(results[at]);
            if (at > start && bytes + size > Math.Max(partBytes, PartBytesMin))
            {
                parts.Add(results.Take(start..at).ToArray());
                (start, bytes) = (at, 0);
            }

            bytes += size;
        }

        parts.Add(start == 0 ? results : results.Skip(start).ToArray());
        return parts;
    }

    // Small commands can have large results. A client repeats the commands without a result and gets it from
    // the session table. Each answer contains at least one result.
    public static IReadOnlyList<CommandResult> Fit(IReadOnlyList<CommandResult> results)
    {
        var bytes = 0;
        var count = 0;
        foreach (var result in results)
        {
            bytes += Math.Min(result.Result.Length, IStateMachine.ResultBytesMax);
            if (count > 0 && bytes > AnswerQuota.SharedMessageBytesMax) break;
            count++;
        }

        var isWhole = count == results.Count && bytes == results.Sum(result => (long)result.Result.Length);
        return isWhole ? results : [.. results.Take(count).Select(Truncate)];
    }

    private static CommandResult Truncate(CommandResult result) =>
        result.Result.Length <= IStateMachine.ResultBytesMax
            ? result
            : new CommandResult(result.Sequence, CommandStatus.ResultTooLarge, default);
}
