using RaftAkka.Cluster.Aggregates;
using Xunit;

namespace Notes;

public sealed class NoteTests
{
    [Fact]
    public async Task Of_two_edits_of_one_version_the_second_is_refused()
    {
        var note = new AggregateTest<NoteState>(() => new Note())
        {
            Version = 7,
            Headers = new() { ["user"] = "u-17" },
        };

        Assert.Equal(8, await note.ExecuteAsync(new Edit("Hello", IfVersion: 7)));
        await Assert.ThrowsAsync<AggregateCallException>(
            () => note.ExecuteAsync(new Edit("Hi", IfVersion: 7)));
    }
}
