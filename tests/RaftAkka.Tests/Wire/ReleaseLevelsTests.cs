using RaftAkka.Wire;

namespace RaftAkka.Tests.Wire;

/// <summary>The fields by which servers tell their release, and those that releases have added.</summary>
public sealed class ReleaseLevelsTests
{
    private const string Header = "0a180a066f72646572731204726166741a066e6f64652d312007";
    private const string Status = "0a066e6f64652d3110021a00";

    private readonly RaftSerializer _serializer = new(null!);

    [Fact]
    public void A_clock_is_a_last_field_that_older_releases_skip_and_do_not_send()
    {
        var older = WireMessages.Golden.OfType<AppendAccepted>().Single();
        var dated = older with { Clock = DateTimeOffset.UnixEpoch.AddMilliseconds(150) };

        Assert.Equal([.. _serializer.ToBinary(older), 0xA0, 0x01, 0x96, 0x01], _serializer.ToBinary(dated));
        Assert.Equal((null, dated.Clock), (Sent(older).Clock, Sent(dated).Clock));
    }

    [Fact]
    public void A_backlog_is_a_last_field_that_older_releases_skip_and_do_not_send()
    {
        var older = WireMessages.Golden.OfType<AppendAccepted>().Single();
        var behind = older with { Backlog = 150 };

        Assert.Equal([.. _serializer.ToBinary(older), 0x80, 0x01, 0x96, 0x01], _serializer.ToBinary(behind));
        Assert.Equal((0, 150), (Sent(older).Backlog, Sent(behind).Backlog));
    }

    [Fact]
    public void Only_this_release_sends_an_outline()
    {
        var append = WireMessages.Golden.OfType<AppendEntries>().Single();
        EntryId[] outline = [new(new Term(1), new LogIndex(1)), new(new Term(6), new LogIndex(41))];

        Assert.Equal(outline, Sent(append with { Outline = outline }).Outline);
        Assert.Equal(
            outline,
            Read<AppendEntries>(Header + "3a04080110013a0408061029", Manifests.AppendEntries).Outline);
        Assert.Empty(Read<AppendEntries>(Header + "60047064", Manifests.AppendEntries).Outline);
    }

    // With a level below 5 in any of these fields, a server of 0.8.0 waits for an upgrade.
    [Fact]
    public void This_release_sends_the_levels_that_0_8_0_needs()
    {
        var header = WireMessages.Golden.OfType<AppendAccepted>().Single().Header;
        var accepted = Sent(new AppendAccepted(header, default, default));
        var append = Sent(new AppendEntries(header, EntryId.Zero, LogSlice.Empty, default, default));
        var status = Sent(
            new ServerStatus(header.Sender, ServerRole.Leader, ClusterView.Empty, default, default, default));

        Assert.Equal((6, 5), ((int)accepted.Release, (int)append.SharedRelease));
        Assert.Equal((6, 5), ((int)status.Release, (int)status.SharedRelease));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("b80104", true)]
    [InlineData("5a05302e372e30b80105", true)]    // 0.7.0
    [InlineData("5a05302e382e30b80105", false)]   // 0.8.0
    [InlineData("5a06302e31302e30b80107", false)]   // 0.10.0
    public void A_status_shows_an_old_release_by_its_level_or_its_version(string fields, bool isOld) =>
        Assert.Equal(isOld, Read<ServerStatus>(Status + fields, Manifests.ServerStatus).IsOfOldRelease);

    private T Read<T>(string hex, string manifest) =>
        (T)_serializer.FromBinary(Convert.FromHexString(hex), manifest);

    private T Sent<T>(T message) where T : notnull =>
        (T)_serializer.FromBinary(_serializer.ToBinary(message), _serializer.Manifest(message));
}
