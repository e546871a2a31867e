using RaftAkka.Log;
using RaftAkka.TestKit.Disks;

namespace RaftAkka.Tests.Log;

public sealed class ControlFileSaveTests
{
    private static readonly ControlState Voted = new(LogRig.State(2, "ann"), Term.Zero, default);

    [Theory]
    [InlineData(true, 0, true)]
    [InlineData(false, 2, true)]
    [InlineData(false, 0, false)]
    public void A_refused_write_is_an_error_unless_a_missing_file_says_the_same(
        bool exists, int doubt, bool isForSpace)
    {
        var disk = new MemoryDisk();
        using var control = new ControlFile(disk);
        if (exists) control.Save(default);
        RefuseWrites(disk, isForSpace ? DiskFault.FailForSpace : DiskFault.Fail);

        Assert.Throws<DiskException>(() => control.Save(Voted with { Doubt = new Term(doubt) }));
    }

    [Fact]
    public void A_file_without_space_for_its_content_is_removed_and_later_created_again()
    {
        var disk = new MemoryDisk();
        using var control = new ControlFile(disk);
        RefuseWrites(disk, DiskFault.FailForSpace);
        control.Save(Voted);
        Assert.Empty(disk.List());

        RefuseWrites(disk, DiskFault.None);
        control.Save(Voted);

        using var found = new ControlFile(disk.AfterPowerLoss());
        found.Open();
        Assert.Equal(Voted, found.State);
    }

    private static void RefuseWrites(MemoryDisk disk, DiskFault fault) =>
        disk.FaultAt = (_, operation) => operation == DiskOperation.Write ? fault : DiskFault.None;
}
