using System.Security.Cryptography;
using System.Text;
using RaftAkka.Digests;

namespace RaftAkka.Tests.Digests;

public sealed class DigestVoteTests
{
    // A word is a state. "-": no digest; "*": copied from a peer; "'": another format; "?": no voter.
    [Theory]
    [InlineData("a", "Equal")]
    [InlineData("a a a", "Equal Equal Equal")]
    [InlineData("a a b", "Equal Equal Outvoted")]
    [InlineData("ab ab ba", "Equal Equal Outvoted")]
    [InlineData("a b c", "Differs Differs Differs")]
    [InlineData("a b -", "Differs Differs NotCompared")]
    [InlineData("a - -", "NotCompared NotCompared NotCompared")]
    [InlineData("a a b b", "Differs Differs Differs Differs")]
    [InlineData("a a b - -", "Differs Differs Differs NotCompared NotCompared")]
    [InlineData("a a a b c", "Equal Equal Equal Outvoted Outvoted")]
    [InlineData("a a b'", "Equal Equal NotCompared")]
    [InlineData("a a* b", "Differs Differs Differs")]
    [InlineData("a a b*", "Equal Equal Outvoted")]
    [InlineData("a b? b?", "Equal Outvoted Outvoted")]
    public void Only_a_majority_of_independent_voters_outvotes(string states, string verdicts) =>
        Assert.Equal(verdicts, Judge(states, isCanonical: true));

    [Theory]
    [InlineData("a a a", "Equal Equal Equal")]
    [InlineData("a a b", "Equal Equal Differs")]
    [InlineData("ab ab ba", "Equal Equal NotCompared")]
    [InlineData("abc bca cab", "NotCompared NotCompared NotCompared")]
    public void Plain_snapshots_outvote_nobody_and_their_order_is_no_alarm(string states, string verdicts) =>
        Assert.Equal(verdicts, Judge(states, isCanonical: false));

    [Theory]
    [InlineData(1)]
    [InlineData(5_000)]
    [InlineData(20_000)]
    public void A_digest_covers_every_byte_however_it_is_written(int writeBytes)
    {
        var bytes = new byte[45_000];
        new Random(1).NextBytes(bytes);

        var digest = DigestStream.Of(new Bytes(bytes, writeBytes), "", isCanonical: true);

        Assert.Equal(Convert.ToHexStringLower(SHA256.HashData(bytes))[..32], digest.Hash);
    }

    private static string Judge(string states, bool isCanonical)
    {
        var servers =
            states.Split(' ').Select((state, n) => (Id: new ServerId($"n{n}"), State: state)).ToList();
        var members = Configuration.Of(servers.Select(server => new Member(
            server.Id, $"{server.Id}:1",
            server.State.EndsWith('?') ? MemberRole.Replica : MemberRole.Voter)));
        var vote = new DigestVote(members, servers.ToDictionary(one => one.Id, one => DigestOf(one.State)));
        return string.Join(' ', servers.Select(server => vote.Judge(server.Id).State));

        Digest DigestOf(string state)
        {
            var bytes = new Bytes(Encoding.ASCII.GetBytes(state.TrimEnd('*', '\'', '?')), WriteBytes: 1);
            var digest = DigestStream.Of(bytes, state.EndsWith('\'') ? "new" : "old", isCanonical);
            return state == "-" ? Digest.None("down") : digest with { IsCopy = state.EndsWith('*') };
        }
    }

    private sealed record Bytes(byte[] All, int WriteBytes) : ISnapshotSource
    {
        public void WriteTo(Stream destination)
        {
            foreach (var part in All.Chunk(WriteBytes)) destination.Write(part);
        }

        public void Dispose()
        {
        }
    }
}
