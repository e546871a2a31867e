using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Testing.Model;

/// <summary>Runs a <see cref="StoreModel"/> beside a machine. Each method returns the first difference, or null.</summary>
internal sealed class ModelCheck
{
    public StoreModel Model { get; } = new();

    /// <summary>The most time that the machine can have counted since the last tick.</summary>
    public TimeSpan SinceTickMax { get; set; }

    /// <summary>Gives the model a command that the machine has applied, and compares result and state.</summary>
    public string? Applied(ReadOnlySpan<byte> command, ReadOnlyMemory<byte> reply, IStateMachine machine)
    {
        if (!Request.TryDecode(command, out var request)) return "the command is malformed";

        if (request.Dialect == Dialect.Etcd) Model.OpenForEtcd();
        return Compare($"the result of {request.Kind}", Run(request), Show(request.Kind, request.Dialect, reply))
            ?? CompareState(machine);
    }

    /// <summary>Gives the model a command of the leader. A cluster that lost nothing must not skip revisions.</summary>
    public string? Led(ReadOnlySpan<byte> command, IStateMachine machine)
    {
        if (LeaderCommand.Decode(command) is { Kind: LeaderCommandKind.LimitMemory } limit) Model.MemoryLimit = limit.Number;
        return CompareState(machine);
    }

    /// <summary>Gives the model a tick that the machine has applied, and compares the state.</summary>
    public string? Ticked(TimeSpan elapsed, IStateMachine machine)
    {
        Model.Tick(elapsed);
        return CompareState(machine);
    }

    /// <summary>Compares the answer to a query with the model's state at that revision.</summary>
    public string? Answered(RangeQuery query, RangeResult answer, bool countsFiltered = false) => Compare(
        "a range", Model.Read(query, query.Revision == 0 ? answer.Revision : query.Revision, countsFiltered),
        Show(answer));

    private string? CompareState(IStateMachine machine)
    {
        var all = new RangeQuery(KeyRange.All);
        var status = ReplyReader.StoreStatus(machine.Query(Request.Status()))!;
        var leases = LeaseCodec.ReadPage(machine.Query(Request.Leasing(new ListLeases(LeaseId.None))))!;
        return Compare("the revisions", $"{Model.EarliestRevision}..{Model.Revision}", $"{status.CompactedRevision}..{status.Revision}")
            ?? Compare("the leases", string.Join(' ', Model.Leases), string.Join(' ', leases.Select(AtLastTick)))
            ?? Answered(all, ReplyReader.Range(machine.Query(Request.ReadRange(all)))!);
    }

    // For clients of etcd, each server counts the time down by itself between two ticks.
    private LeaseInfo AtLastTick(LeaseInfo lease) =>
        Model.IsOpenForEtcd && Model.Leases.FirstOrDefault(one => one.Id == lease.Id) is { } known
            && lease.Remaining >= TimeSpan.Zero && lease.Remaining < known.Remaining && known.Remaining - lease.Remaining <= SinceTickMax
            ? lease with { Remaining = known.Remaining }
            : lease;

    private string Run(in Request request)
    {
        if (request.Transaction is { } transaction) return Model.Run(transaction);

        switch (request.Lease)
        {
            case GrantLease grant when !Model.Has(grant.Id) && Model.IsFullFor(StoreModel.LeaseMemory): return "StoreFull";
            case GrantLease grant: return Model.Grant(grant.Id, grant.TimeToLive) ? $"{Model.Revision}" : "LeaseExists";
            case RenewLeases renew when request.Dialect == Dialect.Etcd:
                return string.Join(' ', renew.Ids.Select(lease => Model.Renew(lease) ? Model.TimeToLiveOf(lease) : default));
            case RenewLeases renew: return string.Join(' ', renew.Ids.Where(lease => !Model.Renew(lease)));
            case RevokeLease revoke: return $"{new DeleteResult(Model.Revoke(revoke.Id), Model.Revision)}";
            case null when request is { Kind: RequestKind.Compact, Dialect: Dialect.Etcd }:
                return Model.CompactAsEtcd(request.Revision);
            case null when request.Kind == RequestKind.Compact:
                Model.CompactedRevision = Math.Max(Model.CompactedRevision, request.Revision);
                return $"{Model.Revision}";
            default: throw new ArgumentException($"The model has no {request.Kind}. Use a transaction.", nameof(request));
        }
    }

    private string? Compare(string what, string expected, string actual) =>
        expected == actual ? null : $"{what} at revision {Model.Revision}: the model has '{expected}', the machine '{actual}'";

    private static string Show(RequestKind kind, Dialect dialect, ReadOnlyMemory<byte> reply) => kind switch
    {
        _ when ReplyReader.Status(reply) is not ReplyStatus.Done and var refusal => $"{refusal}",
        RequestKind.Transaction when ReplyReader.Transaction(reply) is { } result => $"{Show(result)} at {result.Revision}",
        RequestKind.RenewLeases when dialect == Dialect.Etcd => string.Join(' ', LeaseCodec.ReadTimesToLive(reply)!),
        RequestKind.RenewLeases => string.Join(' ', LeaseCodec.ReadMissing(reply)!),
        RequestKind.RevokeLease => $"{ReplyReader.Delete(reply)}",
        _ => $"{ReplyReader.Revision(reply)}",
    };

    private static string Show(KeyValueEntry? entry) =>
        entry is null ? "" : $"{(entry.KeyText, entry.ValueText, entry.KeyVersion)}";

    private static string Show(OperationResult result) => result switch
    {
        PutResult put => $"{put.KeyVersion}{Show(put.Previous)}",
        DeleteRangeResult delete => $"{delete.Deleted}{string.Concat(delete.Previous.Select(Show))}",
        RangeResult range => ModelRules.Show(
            range.Count, range.HasMore, range.Entries.Select(entry => (entry.KeyText, entry.ValueText, entry.KeyVersion))),
        TransactionResult { Succeeded: var succeeded, Results: var results } =>
            $"{(succeeded ? "then(" : "else(")}{string.Concat(results.Select(inner => Show(inner) + ";"))})",
        _ => throw new ArgumentException($"There is no other result, such as {result}.", nameof(result)),
    };
}
