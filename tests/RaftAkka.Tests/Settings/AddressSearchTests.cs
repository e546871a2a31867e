using System.Net;
using System.Net.Sockets;
using RaftAkka.Log;
using RaftAkka.Settings;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Tests.Settings;

/// <summary>The machine raft-1, at 10.0.0.1, finds itself among <c>raft.servers</c>.</summary>
public sealed class AddressSearchTests : IDisposable
{
    private const string Loopback = "127.0.0.1:{4051..4053}";

    private readonly TempFolder _folder = new();
    private readonly Dictionary<string, string> _records = new()
    {
        ["raft-1.dc1"] = "10.0.0.1",
        ["raft-1.dc2"] = "10.0.2.1",
        ["alias"] = "10.0.0.1",
        ["stale-2"] = "10.0.0.1",
        ["all"] = "10.0.0.2 10.0.0.1",
        ["others"] = "10.0.0.2",
    };

    private AddressSearch Machine => new()
    {
        HostName = () => "RAFT-1",
        Interfaces = () => [IPAddress.Parse("10.0.0.1")],
        Lookup = name => _records.TryGetValue(name, out var records)
            ? Task.FromResult<IPAddress[]>([.. records.Split(' ').Select(IPAddress.Parse)])
            : throw new SocketException((int)SocketError.HostNotFound),
        Timeout = TimeSpan.Zero,
        RetryDelay = TimeSpan.Zero,
    };

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("raft-{0..2}.prod.svc:4051", "raft-1", "raft-1.prod.svc:4051")]
    [InlineData("raft-{5..7}.prod.svc:4051", "raft-1", "raft-1.prod.svc:4051")]
    [InlineData("raft-{1..10}:4051", "raft-1", "raft-1:4051")]
    [InlineData("raft-1.dc{1..2}:4051", "raft-1.dc1", "raft-1.dc1:4051")]
    [InlineData("stale-2:4051,raft-{5..6}:4051", "raft-1", "raft-1:4051")]
    [InlineData("10.0.0.{1..3}:4051", "10.0.0.1", "10.0.0.1:4051")]
    [InlineData("others:4051,alias:4051,unknown:4051", "alias", "alias:4051")]
    [InlineData("dns:all:4051", "10.0.0.1", "10.0.0.1:4051")]
    public void A_server_is_the_entry_of_its_machine(string servers, string id, string address)
    {
        var settings = Machine.Resolve(With(servers), "test");

        Assert.Equal([new MemberAddress(new(id), address)], settings.Members);
        Assert.Equal((id, true), (settings.Server.Value, settings.HasDerivedId));
        settings.Validate();
    }

    [Fact]
    public void A_given_address_and_id_need_no_lookup()
    {
        var written = With("a:1,b:1") with { Address = "C:1", Server = new("n3") };

        var settings = (Machine with { Lookup = null! }).Resolve(written, "test");

        Assert.Equal(("n3", "c:1"), (settings.Server.Value, settings.OwnAddress));
        Assert.False(settings.HasDerivedId);
    }

    [Theory]
    [InlineData(4052, null, null, 4052)]
    [InlineData(4054, null, null, 4054)]
    [InlineData(null, "127.0.0.1-4053", null, 4053)]
    [InlineData(null, null, "127.0.0.1-4052.gen2", 4052)]
    [InlineData(null, null, "127.0.0.1-4054", 4054)]
    public void The_port_the_id_or_the_log_chooses_among_local_entries(
        int? port, string? id, string? log, int own)
    {
        if (log is not null) WriteLogOf(log);

        var settings = (Machine with { Port = port })
            .Resolve(With(Loopback) with { Server = id is null ? default : new(id) }, "test");

        Assert.Equal(($"127.0.0.1-{own}", $"127.0.0.1:{own}"), (settings.Server.Value, settings.OwnAddress));
    }

    [Theory]
    [InlineData(Loopback, "pass --port, or an id such as --id 127.0.0.1-4051")]
    [InlineData("raft-1:4051,10.0.0.1:4052", "Several of raft.servers are on this machine")]
    [InlineData("10.0.0.{2..4}:4051", "None of raft.servers (10.0.0.{2..4}:4051) is this machine")]
    [InlineData("dns:others:4051", "DNS has no record of this machine (RAFT-1) for others:4051")]
    public void A_server_does_not_guess(string servers, string mistake) =>
        Assert.Contains(mistake, Written.MistakeIn(() => Machine.Resolve(With(servers), "test")));

    [Theory]
    [InlineData("127.0.0.1-4051")]
    [InlineData("127.0.0.1-4054")]
    public void A_server_refuses_the_directory_of_its_neighbour(string neighbour)
    {
        WriteLogOf(neighbour);

        var mistake = Written.MistakeIn(() => (Machine with { Port = 4052 }).Resolve(With(Loopback), "test"));

        Assert.Contains($"has the log of server {neighbour}", mistake);
    }

    [Fact]
    public void A_server_keeps_the_id_in_its_log()
    {
        WriteLogOf("raft-1b");

        Assert.Equal("raft-1b", Machine.Resolve(With("raft-{0..2}:4051"), "test").Server.Value);
    }

    [Fact]
    public void A_damaged_log_is_left_to_the_server()
    {
        File.WriteAllText(_folder[SegmentHeader.NameOf(1)], "damaged");

        Assert.Equal("raft-1", Machine.Resolve(With("raft-{0..2}:4051"), "test").Server.Value);
    }

    [Theory]
    [InlineData("dns:late:4051", "late", "10.0.0.1:4051")]
    [InlineData("others:4051,late:4051", "late", "late:4051")]
    [InlineData("raft-{0..2}.late:4051", "raft-1.late", "raft-1.late:4051")]
    public void A_server_waits_for_its_record_and_says_so(string servers, string name, string address)
    {
        // Only the log line brings the record.
        var patient = Machine with { Timeout = Patience.Limit, Log = _ => _records.Add(name, "10.0.0.1") };

        Assert.Equal(address, patient.Resolve(With(servers), "test").OwnAddress);
        Assert.Contains(name, _records);
    }

    [Fact]
    public void A_stop_ends_the_wait()
    {
        using var stop = new CancellationTokenSource();
        var patient = Machine with { Timeout = Patience.Limit, Stop = stop.Token, Log = _ => stop.Cancel() };

        Assert.ThrowsAny<OperationCanceledException>(() => patient.Resolve(With("dns:late:4051"), "test"));
    }

    private RaftNodeSettings With(string servers) => new()
    {
        Cluster = new("orders"),
        Server = default,
        Members = [],
        Servers = [servers],
        DataDirectory = _folder.Path,
    };

    private void WriteLogOf(string server)
    {
        var identity = new LogIdentity(new("orders"), new("raft"), new(server));
        var header = new SegmentHeader(identity, 1, 65536, 0, default, default, new DiskId(1), MarkKey: 1);
        File.WriteAllBytes(_folder[header.Name], header.Encode());
    }
}
