using RaftAkka.Client;
using RaftAkka.TestKit.Chance;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.TestKit.Users;

/// <summary>Repeats a user's rounds, with a pause before each, until the faults end.</summary>
internal sealed class UserLoop(World world, string name, Func<Task> round, TimeSpan meanPause, CancellationToken stopping)
{
    private readonly Dice _dice = world.Loop.Dice.Fork($"pauses {name}");

    public string Name => name;

    public bool IsInRound { get; private set; }

    public void PlanRound() => world.Loop.Agenda.Plan(world.Loop.Now + _dice.Exponential(meanPause), null, () =>
    {
        if (!stopping.IsCancellationRequested) _ = RunRoundAsync();
    });

    private async Task RunRoundAsync()
    {
        IsInRound = true;
        Exception? failure = null;
        try
        {
            await round().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            failure = e;
        }

        if (!world.Loop.Enter()) return;

        IsInRound = false;
        if (failure is null || IsExpected(failure)) PlanRound();
        else world.Violations.Report("no user throws", $"{name}: {failure}");
    }

    private bool IsExpected(Exception failure) =>
        failure is CommandNotAppliedException or OutcomeUnknownException or QueryFailedException { IsFinal: false }
        || (failure is OperationCanceledException && stopping.IsCancellationRequested);
}
