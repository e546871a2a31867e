using System.Text;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Tests;

/// <summary>Lists that are larger than this process should hold, and lists that break off.</summary>
public sealed class LargeListTests
{
    private static readonly string[] At = ["--seed", "127.0.0.1:4051"];

    private readonly Calling _call = new();

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task A_list_is_written_while_it_is_read(bool asJson)
    {
        const int count = 20_000;
        using var output = new MemoryStream();
        var console = new ToolConsole(new MemoryStream(), output, new MemoryStream());
        Results results = asJson ? new JsonResults(console) : new TextResults(console, valueEndsLine: true);
        var behindMost = 0L;
        var cluster = new FakeCluster { Listing = Entries };

        await results.ListedAsync(ReadOnlyMemory<byte>.Empty, cluster.ListAsync(ReadOnlyMemory<byte>.Empty, default));

        Assert.InRange(behindMost, 1, 64 * 1024);
        Assert.True(output.Length > count * 100L);

        IEnumerable<KeyEntry> Entries() => Enumerable.Range(0, count).Select(n =>
        {
            behindMost = Math.Max(behindMost, (n * 100L) - output.Length);
            return Entry($"key{n:000000}", new string('v', 100));
        });
    }

    [Theory]
    [InlineData("list"), InlineData("list --json")]
    public void A_list_ends_quietly_when_its_reader_has_ended(string command)
    {
        var read = 0;
        _call.Cluster.Listing = () => Enumerable.Range(0, 20_000).Select(_ => Entry($"key{read++}", new string('v', 100)));
        _call.IsPipeBroken = true;

        var called = _call.With([.. command.Split(' '), .. At]);

        Assert.Equal((141, ""), (called.Status, called.Error));
        Assert.InRange(read, 1, 1000);
    }

    [Fact]
    public void An_interrupted_list_shows_its_entries_and_fails()
    {
        _call.Cluster.Listing = BreaksOff;

        var called = _call.With(["list", .. At]);

        Assert.Equal("a\t1\nb\t2\n", called.Out);
        Assert.NotEqual(0, called.Status);
        Assert.Contains("no leader", called.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("keys", called.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void An_interrupted_list_in_json_is_not_a_valid_document()
    {
        _call.Cluster.Listing = BreaksOff;

        var called = _call.With(["list", "--json", .. At]);

        Assert.NotEqual(0, called.Status);
        Assert.ThrowsAny<System.Text.Json.JsonException>(() => System.Text.Json.JsonDocument.Parse(called.Out));
    }

    private static IEnumerable<KeyEntry> BreaksOff()
    {
        yield return Entry("a", "1");
        yield return Entry("b", "2");
        throw new QueryFailedException("no leader answered");
    }

    private static KeyEntry Entry(string key, string value) =>
        new(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(value), 1, 1, 1);
}
