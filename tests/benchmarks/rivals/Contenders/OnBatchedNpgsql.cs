using System.Threading.Channels;
using Npgsql;

namespace Rivals.Contenders;

/// <summary>As <see cref="OnNpgsql"/>, but an instance's waiting reads share one statement.</summary>
internal sealed class OnBatchedNpgsql : OnNpgsql
{
    private const string ReadMany = "SELECT id, total FROM counters WHERE id = ANY($1)";

    private readonly Channel<Read> _waiting = Channel.CreateUnbounded<Read>(new() { SingleReader = true });

    public OnBatchedNpgsql() => _ = ReadInBatchesAsync();

    public override Task<int> ReadAsync(string id)
    {
        var read = new Read(id, new(TaskCreationOptions.RunContinuationsAsynchronously));
        _waiting.Writer.TryWrite(read);
        return read.Total.Task;
    }

    // A statement starts after its reads have arrived, so it sees each addition acknowledged before them.
    private async Task ReadInBatchesAsync()
    {
        while (await _waiting.Reader.WaitToReadAsync())
        {
            List<Read> batch = [];
            while (_waiting.Reader.TryRead(out var read)) batch.Add(read);
            try
            {
                var totals = await SelectAsync([.. batch.Select(read => read.Id)]);
                batch.ForEach(read => read.Total.SetResult(totals.GetValueOrDefault(read.Id)));
            }
            catch (NpgsqlException failure)
            {
                batch.ForEach(read => read.Total.SetException(failure));
            }
        }
    }

    private async Task<Dictionary<string, int>> SelectAsync(string[] ids)
    {
        await using var command = Database.CreateCommand(ReadMany);
        command.Parameters.Add(new NpgsqlParameter<string[]> { TypedValue = ids });
        await using var rows = await command.ExecuteReaderAsync();
        var totals = new Dictionary<string, int>(ids.Length);
        while (await rows.ReadAsync()) totals[rows.GetString(0)] = rows.GetInt32(1);
        return totals;
    }

    private readonly record struct Read(string Id, TaskCompletionSource<int> Total);
}
