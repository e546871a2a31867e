using Akka.Configuration;
using RaftAkka.Client;
using RaftAkka.Hosts;
using RaftAkka.KeyValue;
using RaftAkka.Settings;
using RaftAkka.Tests.Support;
using RaftAkka.Tests.Tls;
using RaftAkka.Tool.Up;

namespace RaftAkka.Tests.Tcp;

/// <summary>
/// A whole server, and callers that block the threads on which their results arrive. The tests run alone,
/// because a server anywhere in the process makes calls take another way.
/// </summary>
[Collection(Alone.Name)]
[Needs(Need.RealTime | Need.Sockets)]
public sealed class BlockingCallersTests()
    : PatientTestKit("akka { loglevel = OFF, stdout-loglevel = OFF }")
{
    // More than there are standby threads.
    private const int Callers = 6;

    private readonly CertificateFolder _files = new();
    private readonly int _port = FreePorts.Find(1)[0];
    private HostShare? _server;

    private string Address => $"127.0.0.1:{_port}";

    [Theory]
    [InlineData("TCP")]
    [InlineData("TLS")]
    [InlineData("no socket")]
    public async Task A_continuation_may_wait_for_further_calls_and_for_the_clients_end(string link)
    {
        _files.Issue("n1", ["127.0.0.1"]);
        _files.Issue("app", []);
        StartServer(link == "TLS" ? _files.Settings("n1") : "", isLocal: link == "no socket");
        var client = RaftClient.StartBeside(Sys, $$"""
            {{(link == "TLS" ? _files.Settings("app") : "")}}
            raft { cluster-id = demo, client.seeds = ["{{Address}}"], {{Patience.Calls}} }
            """);
        var store = new KeyValueClient(client);

        await PutAndBlockAsync(store, then: () => { });
        await Task.WhenAll(
            Enumerable.Range(0, Callers).Select(_ => PutAndBlockAsync(store, then: () => { })));
        await PutAndBlockAsync(store, then: () =>
        {
            var last = store.PutAsync("last", "value");
            Assert.True(Task.WhenAll(client.StopAsync(Patience.Limit), last).Wait(Patience.Limit));
        });
    }

    protected override void AfterAll()
    {
        _server?.LeaveAsync().Wait(Patience.Limit);
        _files.Dispose();
        base.AfterAll();
    }

    private static async Task PutAndBlockAsync(KeyValueClient store, Action then)
    {
        await store.PutAsync("key", "value").ConfigureAwait(false);
        Block();

        void Block()
        {
            Assert.True(store.PutAsync("key", new string('x', 100_000)).Wait(Patience.Limit));
            Assert.True(store.GetAsync("key").Wait(Patience.Limit));
            then();
        }
    }

    private void StartServer(string tls, bool isLocal)
    {
        var config = ConfigurationFactory.ParseString($$"""
            raft.tls.enabled = off
            {{tls}}
            raft.tls.access = [{ names = ["CN=app"], roles = [read, write] }]
            akka { actor.provider = remote, loglevel = OFF, stdout-loglevel = OFF }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_port}} }
            """);
        var settings = new RaftNodeSettings
        {
            Cluster = new("demo"),
            Server = new("n1"),
            Members = [new MemberAddress(new("n1"), Address)],
            DataDirectory = _files["data"],
        };

        // Clients use a socket unless the share names the server.
        _server = HostShare.StartHost(
            "raftakka", config.WithFallback(PatientRemoting.Default), HostOwner.Of(Sys),
            isLocal ? settings : null);
        _server.Host.Address = Address;
        _server.Host.System.ActorOf(RaftNode.Props(settings, () => new KeyValueMachine()), "raft");
    }
}
