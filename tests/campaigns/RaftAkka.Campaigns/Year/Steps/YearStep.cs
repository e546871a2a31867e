using RaftAkka.Campaigns.Year.Running;

namespace RaftAkka.Campaigns.Year.Steps;

/// <summary>One thing that a team does, or that happens to it.</summary>
/// <param name="Name">Its name on the command line.</param>
/// <param name="RunAsync">It begins and ends with three running instances of one release.</param>
internal sealed record YearStep(string Name, Func<ShopSite, Random, Task> RunAsync)
{
    /// <summary>A planned step fails no request.</summary>
    public required bool IsPlanned { get; init; }

    /// <summary>The earliest release that it can begin with. Release 1 is that of RaftAkka 0.8.0.</summary>
    public int Needs { get; init; } = 2;

    /// <summary>Whether it replaces the release that it needs by the next one.</summary>
    public bool IsRelease { get; init; }

    public bool CanBeginWith(int release) => IsRelease ? release == Needs : release >= Needs;
}
