using RaftAkka.Persistence.Rocks;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;

namespace Manual;

/// <summary>Counts the visits of each page. A command or a query is the page's address.</summary>
public sealed class VisitMachine : IDiskStateMachine
{
    private IStateWriter? _visits;

    public IStorageEngine CreateEngine(string directory) => new RocksDbEngine(directory);

    public void Open(IStateWriter state) => _visits = state;

    public ReadOnlyMemory<byte> Apply(in CommittedCommand command)
    {
        var page = command.Body.Span;
        if (page.Length is 0 or > IDiskStateMachine.KeyBytesMax) return default;

        var count = BitConverter.GetBytes(VisitsOf(page, _visits!) + 1);
        _visits!.Put(page, count);
        return count;
    }

    // Runs on another thread, while later commands are applied.
    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query, IStateReader view) =>
        BitConverter.GetBytes(VisitsOf(query.Span, view));

    private static long VisitsOf(ReadOnlySpan<byte> page, IStateReader state) =>
        state.Find(page) is { } count ? BitConverter.ToInt64(count) : 0;
}
