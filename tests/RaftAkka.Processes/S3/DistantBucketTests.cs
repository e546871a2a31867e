using System.Net;
using RaftAkka.Processes.Support;
using RaftAkka.S3;
using RaftAkka.Testing.Network;
using RaftAkka.Tool.Up;

namespace RaftAkka.Processes.S3;

/// <summary>The executable with a real S3 server behind a slow link.</summary>
[Collection(nameof(Seaweed))]
[Needs(Need.RealTime | Need.Sockets | Need.Processes | Need.Machine | Need.LongRun)]
public sealed class DistantBucketTests(Seaweed bucket)
{
    private const int ValueBytes = 96 * 1024;

    private readonly string _target = $"s3://{Seaweed.Bucket}/{Guid.NewGuid():N}";
    private readonly Dictionary<string, string> _acknowledged = [];
    private readonly int _port = FreePorts.Find(1)[0];

    [SkippableFact]
    public async Task A_server_uploads_while_it_takes_writes_and_a_restore_has_them_all()
    {
        using var link = new TcpForwarder(IPAddress.Loopback, _port, bucket.Port) { IsSlow = true };
        using var lost = new OneServer();
        await FillBeyondOnePartAsync(lost);

        File.AppendAllText(lost.NodeFile, $"\nraft.backup {{ target = \"{_target}\", loss-max = 2 s }}\n");
        using (var node = Start("node", lost.NodeFile))
        {
            await node.SaysAsync("raft node n1 is ready");
            await WriteDuringBackupsAsync(lost);
        }

        using var restored = new OneServer();
        using var restore = Start("restore", _target, "--data", restored.Data, "--id", "n1");
        Assert.True((await restore.EndedAsync()).Status == 0, $"{restore}");
        using var again = await restored.StartAsync();
        await using var client = new TestClient(restored.ClientFile);
        var entries = await client.Keys.ListAsync("").ToListAsync();
        Assert.Equal(_acknowledged, entries.ToDictionary(entry => entry.KeyText, entry => entry.ValueText));
    }

    private static async Task<DateTimeOffset?> LastRestorableAsync(TestClient client) =>
        (await client.Raft.StatusAsync(Patience.Limit)).Servers[0].Status?.LastRestorable;

    private ChildProcess Start(params string[] arguments) =>
        LoopbackS3.StartTool(_port, LoopbackS3.Keys, arguments);

    // The first full backup is then a multipart upload.
    private async Task FillBeyondOnePartAsync(OneServer server)
    {
        using var node = await server.StartAsync();
        await using var client = new TestClient(server.ClientFile);
        var random = new Random(1);
        while (_acknowledged.Count * ValueBytes <= S3Upload.FirstPartBytes)
            await PutAsync(client, random.GetHexString(ValueBytes));
    }

    // The writes go on until the full backup is stored, and some of the log after it.
    private async Task WriteDuringBackupsAsync(OneServer server)
    {
        await using var client = new TestClient(server.ClientFile);
        var first = await Within.Eventually("a full backup", WriteAndLookAsync, moment => moment is not null);
        await Within.Eventually("a further piece of the log", WriteAndLookAsync, moment => moment > first);

        var end = DateTimeOffset.UtcNow;
        await Within.Eventually("the last write", () => LastRestorableAsync(client), moment => moment > end);

        async Task<DateTimeOffset?> WriteAndLookAsync()
        {
            await PutAsync(client, $"{_acknowledged.Count}");
            return await LastRestorableAsync(client);
        }
    }

    private async Task PutAsync(TestClient client, string value)
    {
        var key = $"key {_acknowledged.Count}";
        await client.Keys.PutAsync(key, value);
        _acknowledged[key] = value;
    }
}
