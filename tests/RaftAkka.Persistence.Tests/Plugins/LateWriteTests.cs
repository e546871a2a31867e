using RaftAkka.Client;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Testing.Disks;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Plugins;

[Needs(Need.RealTime)]
public sealed class LateWriteTests
{
    [Fact]
    public async Task A_plain_actor_stores_nothing_if_the_lease_ends_after_its_write_has_passed_the_gate()
    {
        using var folder = new TempFolder();
        await using var application = Start(At(folder.Path));
        var diary = application.Open("a");
        await SendAsync(diary, "in time");

        var checks = 0;
        NodeRuntime.Of(application.System).Gate.CloseWhile(
            () => Interlocked.Increment(ref checks) > 1 ? "The lease has ended." : null,
            hasEnded: () => Volatile.Read(ref checks) > 1);
        var failure = Assert.IsType<CommandNotAppliedException>(await SendAsync(diary, "late"));

        Assert.EndsWith("never will be. The lease has ended.", failure.Message, StringComparison.Ordinal);
        Assert.Equal(["in time"], await application.RecoverAsync("a"));
    }
}
