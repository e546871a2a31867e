using RaftAkka.Wire;

namespace RaftAkka.Tests.Wire;

/// <summary>The levels of messages that have exactly the fields of one release.</summary>
public sealed class ReleaseLevelsTests
{
    private const string Header = "0a180a066f72646572731204726166741a066e6f64652d312007";
    private const string Status = "0a066e6f64652d3110021a00";

    private readonly RaftSerializer _serializer = new(null!);

    [Theory]
    [InlineData("", 1)]
    [InlineData("2829", 2)]               // applied
    [InlineData("282930017064", 3)]       // applied, replica, capacity
    [InlineData("2829300160047064", 4)]
    [InlineData("60ac02", 255)]
    public void A_follower_has_the_level_of_its_fields(string fields, byte level) => Assert.Equal(
        (ReleaseLevel)level, Read<AppendAccepted>(Header + fields, Manifests.AppendAccepted).Release);

    [Theory]
    [InlineData("", 1)]
    [InlineData("7001", 0)]   // A leader of 0.2.0 that knows no memory limit yet.
    [InlineData("7064", 3)]
    [InlineData("60027064", 2)]
    public void A_leader_publishes_the_level_of_its_fields(string fields, byte level) => Assert.Equal(
        (ReleaseLevel)level, Read<AppendEntries>(Header + fields, Manifests.AppendEntries).SharedRelease);

    [Theory]
    [InlineData("", 1, 1)]
    [InlineData("5a05302e312e30", 2, 2)]         // version
    [InlineData("5a05302e322e30b20100", 3, 3)]   // version, an empty URL
    [InlineData("b20100b80104c00102", 4, 2)]
    public void A_status_has_the_level_of_its_fields(string fields, byte level, byte shared)
    {
        var status = Read<ServerStatus>(Status + fields, Manifests.ServerStatus);

        Assert.Equal(((ReleaseLevel)level, (ReleaseLevel)shared), (status.Release, status.SharedRelease));
    }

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

    [Fact]
    public void This_release_sends_its_level()
    {
        var accepted = WireMessages.Golden.OfType<AppendAccepted>().Single();
        var append = WireMessages.Golden.OfType<AppendEntries>().Single();
        var status = WireMessages.Golden.OfType<ServerStatus>().Single();
        var (own, shared) = (ReleaseLevel.Current, ReleaseLevel.V011);

        Assert.Equal(own, Sent(accepted with { Release = own }).Release);
        Assert.Equal(shared, Sent(append with { SharedRelease = shared }).SharedRelease);
        status = Sent(status with { Release = own, SharedRelease = shared });
        Assert.Equal((own, shared), (status.Release, status.SharedRelease));
    }

    private T Read<T>(string hex, string manifest) =>
        (T)_serializer.FromBinary(Convert.FromHexString(hex), manifest);

    private T Sent<T>(T message) where T : notnull =>
        (T)_serializer.FromBinary(_serializer.ToBinary(message), _serializer.Manifest(message));
}
