using RaftAkka.Server.Healing;
using RaftAkka.Server.Startup;
using RaftAkka.Server.State;

namespace RaftAkka.Simulation.Operating;

/// <summary>
/// One of the product's messages, whatever ids and numbers are in it. The product itself supplies the
/// words, so a message can be reworded, and one that is deleted no longer compiles.
/// </summary>
internal sealed class Advice
{
    private const long AnyNumber = 1111111111111111;

    private static readonly ServerId AnyServer = new($"{AnyNumber}");
    private static readonly FoundingId AnyFounding = new(0x1111111111111111);

    private readonly string[] _words;

    private Advice(string sample) =>
        _words = sample.Split($"{AnyNumber}", StringSplitOptions.RemoveEmptyEntries);

    public static Advice Init { get; } = new(StartTexts.WaitsForInit($"{AnyNumber}"));

    public static Advice MountOrReplaceEmpty { get; } = new(HealingTexts.NeedsReplaceEmpty);

    public static Advice ForeignData { get; } = new(HealingTexts.HasForeignData(AnyFounding, AnyFounding));

    public static Advice NoPlace { get; } = new(HealingTexts.HasNoPlace);

    public static Advice Removed { get; } = new(ServerProblems.Removed);

    public static Advice ToldOfRemoval { get; } = new(ServerProblems.IsRemoved(AnyServer));

    public static Advice RemovedWithMajority { get; } = new(ServerProblems.IsRemovedWithMajority(AnyServer));

    public static Advice SecondCluster { get; } = new(ServerProblems.SecondClusterHasRun(AnyServer));

    public static Advice UnknownLeader { get; } = new(ServerProblems.SecondClusterRuns(AnyServer));

    public static Advice KeepDisk { get; } =
        new(ServerProblems.IsContradicted(AnyServer, new Term(AnyNumber), new LogIndex(AnyNumber)));

    public static Advice EndDoubt { get; } = new(ServerProblems.ElectionWaits([AnyServer], [AnyServer]));

    public static Advice Doubtful { get; } = new(ServerProblems.LogInDoubt(new Term(AnyNumber)));

    public static Advice RemoveIfGone(ServerId voter) => new(ServerProblems.SilentVoterStillCounts(voter));

    public bool IsIn(string problem) =>
        Array.TrueForAll(_words, words => problem.Contains(words, StringComparison.Ordinal));

    public bool IsIn(IEnumerable<string> problems) => problems.Any(IsIn);
}
