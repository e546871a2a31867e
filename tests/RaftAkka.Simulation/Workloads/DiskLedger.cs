using System.Buffers.Binary;
using RaftAkka.Protocol.Engines;
using RaftAkka.TestKit;

namespace RaftAkka.Simulation.Workloads;

/// <summary>
/// A machine on disk: numbered lines in a few books. No command can be repeated unnoticed. The number of all
/// lines stays in memory until the end of a batch.
/// </summary>
internal sealed class DiskLedger : IDiskStateMachine
{
    public const byte Append = 1;
    public const byte Clear = 2;
    public const byte ReadBook = 3;
    public const byte ReadCount = 4;

    private static readonly byte[] CountKey = [0];

    private IStateWriter? _state;

    public long Count { get; private set; }

    /// <summary>How often the machine got a state.</summary>
    public int Openings { get; private set; }

    /// <summary>Whether a failure of the disk becomes a result, as in careless code.</summary>
    public bool CatchesFailures { get; init; }

    public bool HasCaught { get; private set; }

    private IStateWriter State => _state ?? throw new InvalidOperationException("the machine is not open");

    public static void SetUp(SimulatedCluster<DiskLedger> cluster)
    {
        var taken = new HashSet<long>();
        cluster.AddUsers(4, async user =>
        {
            var book = (byte)user.Random.Next(1, 4);
            switch (user.Random.Next(20))
            {
                case 0: await user.Client.ExecuteAsync(new[] { Clear, book }); break;
                case < 4: await user.Client.QueryAsync(new[] { ReadBook, book }); break;
                case < 6: await user.Client.QueryAsync(new[] { ReadCount }); break;
                default:
                    byte[] line = [Append, book, .. BitConverter.GetBytes(user.Random.NextInt64())];
                    var number = BitConverter.ToInt64((await user.Client.ExecuteAsync(line)).Span);
                    cluster.Require("no number is taken twice", taken.Add(number), $"{number}");
                    break;
            }
        });
    }

    public IStorageEngine CreateEngine(string directory) => throw new NotSupportedException();

    public void Open(IStateWriter state)
    {
        _state = state;
        Count = state.Find(CountKey) is { } count ? BitConverter.ToInt64(count) : 0;
        Openings++;
    }

    public ReadOnlyMemory<byte> Apply(in CommittedCommand command)
    {
        try
        {
            return Apply(command.Body.Span);
        }
        catch (StorageException) when (CatchesFailures)
        {
            HasCaught = true;
            return BitConverter.GetBytes(-1L);
        }
    }

    public void EndBatch(EntryId last)
    {
        if (Count > 0) State.Put(CountKey, BitConverter.GetBytes(Count));
    }

    public bool NeedsView(ReadOnlySpan<byte> query) => query is [ReadBook, _];

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => BitConverter.GetBytes(Count);

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query, IStateReader view)
    {
        try
        {
            return LastLines(query.Span[1], view);
        }
        catch (StorageException) when (CatchesFailures)
        {
            return default;
        }
    }

    private static byte[] LastLines(byte book, IStateReader view)
    {
        using var lines = view.Scan([book], [(byte)(book + 1)], descending: true);
        List<byte> answer = [];
        for (var count = 0; count < 3 && lines.MoveNext(); count++)
            answer.AddRange([.. lines.Key, .. lines.Value]);
        return answer.ToArray();
    }

    private byte[] Apply(ReadOnlySpan<byte> command)
    {
        if (command is [Clear, > 0 and < byte.MaxValue and var cleared])
            State.DeleteRange([cleared], [(byte)(cleared + 1)]);
        if (command is not [Append, > 0 and var book, .. var line]) return [];

        Span<byte> key = [book, 0, 0, 0, 0, 0, 0, 0, 0];
        BinaryPrimitives.WriteInt64BigEndian(key[1..], ++Count);
        State.Put(key, line);
        return BitConverter.GetBytes(Count);
    }
}
