using System.Text.Json;

namespace RaftAkka.Tool.Tests;

public sealed class VerifyVerbTests
{
    private readonly Calling _call = new();

    [Theory]
    [InlineData(ReplicaState.Equal, "1e", 0, "ok, all servers have the same state at index 9")]
    [InlineData(ReplicaState.Outvoted, "2d", 1, "DIVERGED at index 9: n2")]
    [InlineData(ReplicaState.Differs, "2d", 1, "DIVERGED at index 9: n2")]
    [InlineData(ReplicaState.NotCompared, "", 3, "no difference at index 9, but")]
    [InlineData(ReplicaState.Equal, "2d", 3, "no difference at index 9, but")]
    public void Only_a_complete_agreement_is_ok(ReplicaState state, string digest, int status, string summary)
    {
        _call.Cluster.Comparison = new(
            new(9), [new(new("n1"), ReplicaState.Equal, "1e", ""), new(new("n2"), state, digest, "")]);

        var text = _call.With("verify", "--seed", "127.0.0.1:4051");
        using var json = JsonDocument.Parse(_call.With("verify", "--seed", "127.0.0.1:4051", "--json").Out);

        Assert.Equal(status, text.Status);
        Assert.StartsWith(summary, text.Out, StringComparison.Ordinal);
        Assert.Equal(status == 0, json.RootElement.GetProperty("equal").GetBoolean());
    }

    [Fact]
    public void A_repair_needs_a_server_and_is_forced_only_on_request()
    {
        Assert.Equal(2, _call.With("repair", "--seed", "127.0.0.1:4051").Status);

        _call.With("repair", "n2", "--seed", "127.0.0.1:4051");
        Assert.Equal(("n2", false), _call.Cluster.RepairAsked);

        _call.With("repair", "n3", "--force", "--seed", "127.0.0.1:4051");
        Assert.Equal(("n3", true), _call.Cluster.RepairAsked);
    }
}
