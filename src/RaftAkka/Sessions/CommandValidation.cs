using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Sessions;
using RaftAkka.UserCode;
using RaftAkka.Wire;

namespace RaftAkka.Sessions;

/// <summary>
/// Finds the commands that the state machine cannot apply, before they enter the log. A committed one would stop every
/// server. Also finds the feature level that the valid commands need.
/// </summary>
/// <param name="validator">Returns the state machine if it validates commands, otherwise null.</param>
/// <param name="levels">Returns the state machine if it has feature levels, otherwise null.</param>
internal sealed class CommandValidation(Func<ICommandValidator?> validator, Func<IFeatureLevels?>? levels = null)
{
    /// <summary>For a state machine that can apply all commands.</summary>
    public static readonly CommandValidation None = new(() => null);

    private readonly Func<ReadOnlySpan<byte>, byte> _levelOf =
        command => MachineFeatures.LevelOf(levels?.Invoke(), command);

    /// <summary>Whether the application's code checks commands, which may take any time.</summary>
    public bool IsNeeded => validator() is not null;

    /// <summary>Returns the name of the machine's type of commands, which clients check, or null.</summary>
    public Func<string?> CommandType { get; init; } = static () => null;

    /// <summary>Finds the invalid commands of a batch.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="reason">Why the first of them is invalid.</param>
    /// <returns>The numbers of the invalid commands, as many as fit into one answer.</returns>
    public IReadOnlyList<SequenceNumber> FindInvalid(CommandBatch batch, out string reason)
    {
        reason = "";
        if (validator() is not { } machine) return [];

        var invalid = new List<SequenceNumber>();
        foreach (var command in batch.OneByOne())
        {
            if (Validate(machine, command.Body.Span) is not { } problem) continue;

            if (invalid.Count == 0) reason = problem;
            invalid.Add(command.Sequence);
            if (invalid.Count == WireLimits.CausesMax) break;
        }

        return invalid;
    }

    /// <summary>The payload of a batch's log entry. It never has the client's own level, which could suspend every server.</summary>
    public ReadOnlyMemory<byte> WithFeatureLevel(CommandBatch batch) => batch.WithFeatureLevel(_levelOf);

    private static string? Validate(ICommandValidator machine, ReadOnlySpan<byte> command)
    {
        try
        {
            return machine.Validate(command);
        }
        catch (Exception e)
        {
            return UserFailure.Describe(e);
        }
    }
}
