namespace RaftAkka.Protocol.Tests.Entries;

public sealed class LeaderCommandTests
{
    [Theory]
    [InlineData(null, "02" + "3412000000000000")]
    [InlineData(7L, "02" + "3412000000000000" + "0700000000000000")]
    public void A_command_is_its_kind_its_number_and_an_optional_offset(long? offset, string hex)
    {
        var command = new LeaderCommand(LeaderCommandKind.SkipRevisions, 0x1234) { CommittedOffset = offset };

        Assert.Equal(hex, Convert.ToHexString(command.Encode()));
        Assert.Equal(command, LeaderCommand.Decode(Convert.FromHexString(hex)));
    }

    [Theory, InlineData(0, 1), InlineData(long.MaxValue, 1L << 60)]
    public void A_number_out_of_range_is_stored_as_the_nearest_valid_one(long number, long stored)
    {
        var bytes = new LeaderCommand(LeaderCommandKind.LimitMemory, number).Encode();

        Assert.Equal(stored, LeaderCommand.Decode(bytes)?.Number);
    }

    [Theory]
    [InlineData(3, ""), InlineData(4, ""), InlineData(5, "0102030405060708")]
    public void The_commands_of_a_restore_keep_their_bytes(byte kind, string data)
    {
        var bytes = Convert.FromHexString($"{kind:x2}0100000000000000{data}");

        var command = LeaderCommand.Decode(bytes)!.Value;

        Assert.Equal((true, data), (command.IsFromRestore, Convert.ToHexString(command.Data.Span)));
        Assert.Equal(bytes, command.Encode());
    }

    [Theory]
    [InlineData("")]
    [InlineData("01" + "0100000000000000" + "00")]
    [InlineData("09" + "0100000000000000")]
    [InlineData("01" + "0000000000000000")]
    [InlineData("01" + "0100000000000010")]
    public void Bytes_with_a_wrong_length_kind_or_number_are_no_command(string hex) =>
        Assert.Null(LeaderCommand.Decode(Convert.FromHexString(hex)));
}
