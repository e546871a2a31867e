using RaftAkka.Digests;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka.Machine;

/// <summary>
/// A state machine that wraps another one. It counts as having exactly the optional interfaces of the inner
/// machine, but implements only those whose calls it intercepts.
/// </summary>
internal interface IMachineWrapper
{
    IStateMachine Inner { get; }
}

/// <summary>A state machine with its optional interfaces. Each is null if the machine lacks it.</summary>
internal sealed class MachineFeatures(IStateMachine machine)
{
    public IStateMachine Machine { get; } = machine;

    public ICommandValidator? Validator { get; } = Find<ICommandValidator>(machine);

    public IFeatureLevels? Levels { get; } = Find<IFeatureLevels>(machine);

    public ITimedMachine? Timed { get; } = Find<ITimedMachine>(machine);

    public ILongPolling? Polling { get; } = Find<ILongPolling>(machine);

    public ILongRequests? LongRequests { get; } = Find<ILongRequests>(machine);

    public IReadViews? Views { get; } = Find<IReadViews>(machine);

    public IManagedState? Managed { get; } = Find<IManagedState>(machine);

    public bool IsLossAware { get; } = Find<ILossAware>(machine) is not null;

    public IJournalEnd? Journal { get; } = Find<IJournalEnd>(machine);

    public IStateDigest? Digest { get; } = Find<IStateDigest>(machine);

    public IDiskStateMachine? Disk { get; } = Find<IDiskStateMachine>(machine);

    public ILocallyRead? LocallyRead { get; } = Find<ILocallyRead>(machine);

    public IGrowingMachine? Growing { get; } = Find<IGrowingMachine>(machine);

    public IGuardedMachine? Guard { get; } = Find<IGuardedMachine>(machine);

    public StateKind Kind { get; } = Find<IBuiltInMachine>(machine)?.Kind ?? StateKind.Application;

    public bool HasSkippedCommand => Find<IBuiltInMachine>(Machine)?.HasSkippedCommand == true;

    /// <summary>Describes the present state. Call between two batches of commands.</summary>
    public StateLabel Label => new(Kind, Journal is { IsWritten: true } ? Journal.LastOffset : null);

    public TypeWarnings? TypeWarnings { get; } = Find<IHasTypeWarnings>(machine)?.TypeWarnings;

    public string? CommandType { get; } = Find<IKnowsCommandType>(machine)?.CommandType;

    /// <summary>Always empty for the built-in machines, which have feature levels instead.</summary>
    public ResultHashes Results { get; } = Find<IHashesResults>(machine)?.Results ?? new();

    /// <summary>
    /// Whether the machine is an application's and does not hash its own results, so RaftAkka hashes their
    /// bytes.
    /// </summary>
    public bool HasResultsInBytes { get; } =
        Find<IBuiltInMachine>(machine) is null && Find<IHashesResults>(machine) is null;

    public static byte LevelOf(IFeatureLevels? machine, ReadOnlySpan<byte> command)
    {
        try
        {
            return machine?.FeatureLevelOf(command) ?? 0;
        }
        catch (Exception)
        {
            return 0;   // All versions agree on what a command does at level 0.
        }
    }

    /// <summary>How long a query takes.</summary>
    public RequestCost CostOfQuery(ReadOnlySpan<byte> query) =>
        Disk?.NeedsView(query) == true ? RequestCost.LongOnView : CostOf(query);

    /// <summary>How long a command or a query takes.</summary>
    public RequestCost CostOf(ReadOnlySpan<byte> request) =>
        LongRequests?.IsLong(request) == true
            ? Views?.CostOf(request) ?? RequestCost.Long
            : RequestCost.Short;

    private static T? Find<T>(IStateMachine machine)
        where T : class
    {
        if (machine is not IMachineWrapper wrapper) return machine as T;

        return Find<T>(wrapper.Inner) is { } inner ? machine as T ?? inner : null;
    }
}
