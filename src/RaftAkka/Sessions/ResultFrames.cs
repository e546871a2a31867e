using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Sessions;

namespace RaftAkka.Sessions;

/// <summary>Fits the results of commands into one message.</summary>
internal static class ResultFrames
{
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
