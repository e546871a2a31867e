using RaftAkka.Backups;

namespace RaftAkka.Tests.Backups;

/// <summary>Later releases have to read these names and bytes.</summary>
public sealed class BackupFormatTests
{
    private const string Folder = "raft/000001-0000000700000001-1/";

    private readonly SampleTarget _sample = new();

    [Fact]
    public void Names_stay_as_they_were_released()
    {
        BackupName[] names = [_sample.Full(7), _sample.Full(7).Verified, _sample.Piece(7, 9)];

        Assert.Equal(
            [
                Folder + "full-0000000000000000007-1-20300101T000007000Z.backup",
                Folder + "full-0000000000000000007-1-20300101T000007000Z.verified",
                Folder + "log-0000000000000000007-0000000000000000009-1-20300101T000009000Z.v1",
            ],
            names.Select(name => name.Path));
        Assert.Equal(names, names.Select(name => BackupName.Parse(name.Path)));
    }

    [Fact]
    public void A_piece_stays_as_it_was_released() => Assert.Equal(
        "52616674506c6f670100000063726166742f3030303030312d303030303030303730303030303030312d312f6c6f"
        + "672d303030303030303030303030303030303030372d303030303030303030303030303030303030382d312d3230"
        + "333030313031543030303030383030305a2e763101000000000000007d9d076e00000000000000000103683a3125"
        + "000000dded4b0f010000000000000008000000000000000302000040d3c5dab80100000055e1a411",
        Convert.ToHexStringLower(_sample.Target[_sample.Piece(7, 8).Path]));

    [Theory]
    [InlineData("notes.txt")]
    [InlineData(Folder + "full-7-1-20300101T000007000Z.backup")]
    [InlineData(Folder + "full-0000000000000000007-1-20300101T000007000Z.backup.gz")]
    [InlineData(Folder + "log-0000000000000000009-0000000000000000007-1-20300101T000009000Z.v1")]
    [InlineData("raft/kept/full-0000000000000000007-1-20300101T000007000Z.backup")]
    public void Other_names_are_not_ours(string path) => Assert.Null(BackupName.Parse(path));

    [Fact]
    public void Every_changed_byte_and_every_cut_of_a_piece_is_noticed()
    {
        var name = _sample.Piece(7, 9);
        var bytes = _sample.Target[name.Path];
        Assert.Equal(2, LogPiece.Decode(name, bytes).Entries.Count);

        Assert.All(Enumerable.Range(0, bytes.Length), at =>
        {
            byte[] changed = [.. bytes];
            changed[at] ^= 1;
            Assert.Throws<UnusableBackupException>(() => LogPiece.Decode(name, changed));
            Assert.Throws<UnusableBackupException>(() => LogPiece.Decode(name, bytes[..at]));
        });
    }

    [Fact]
    public void A_piece_under_another_name_is_refused()
    {
        var name = _sample.Piece(7, 9);

        var refusal = Assert.Throws<UnusableBackupException>(
            () => LogPiece.Decode(name with { History = SampleTarget.Restored }, _sample.Target[name.Path]));

        Assert.Contains($"it was written as {name}", refusal.Message, StringComparison.Ordinal);
    }
}
