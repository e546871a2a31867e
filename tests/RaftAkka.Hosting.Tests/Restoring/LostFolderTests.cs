using RaftAkka.KeyValue;
using RaftAkka.Testing;

namespace RaftAkka.Hosting.Tests.Restoring;

/// <summary>The target's folder goes away, and its parent has other files, as a mount point may.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class LostFolderTests
{
    private const string Advice = "To begin anew without those backups, create the folder";

    [Fact]
    public async Task A_server_creates_a_new_folder_but_not_one_that_had_its_backups()
    {
        await using var cluster = new BackedUpCluster(1, listsMembers: true);
        await cluster.StartAllAsync();
        await cluster.BackedUpAsync();
        await cluster.StopAllAsync();

        Directory.Move(cluster.Target, $"{cluster.Target}-away");
        await cluster.StartAllAsync();
        await cluster.Store().PutAsync("meanwhile", "1");

        await cluster.LogsAsync(0, "the backup of the log fails");
        Assert.Contains(Advice, await ProblemsAsync());
        Assert.False(Directory.Exists(cluster.Target));

        Directory.CreateDirectory(cluster.Target);
        await cluster.BackedUpAsync();
        await Within.Eventually("the problem ends", ProblemsAsync, problems => problems.Length == 0);

        async Task<string> ProblemsAsync() => string.Concat(
            (await cluster.Client(0).StatusAsync(Patience.Limit)).Servers.SelectMany(one => one.Problems));
    }
}
