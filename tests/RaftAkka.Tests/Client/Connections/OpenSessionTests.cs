using RaftAkka.Client.Connections;

namespace RaftAkka.Tests.Client.Connections;

public sealed class OpenSessionTests
{
    private readonly OpenSession _session = new(new SessionId(5), span: 3);

    [Fact]
    public void Finished_commands_are_acknowledged_up_to_the_first_gap()
    {
        TakeNumbers(3);
        _session.Finish(3);
        _session.Finish(2);
        Assert.Equal(0, _session.Acknowledged.Value);

        _session.Finish(1);
        Assert.Equal(3, _session.Acknowledged.Value);
    }

    [Fact]
    public void Sequence_numbers_stay_within_a_window_after_the_oldest_open_one()
    {
        TakeNumbers(3);
        _session.Finish(2);
        _session.Finish(3);
        Assert.False(_session.HasRoom);

        _session.Finish(1);
        Assert.True(_session.HasRoom);
        Assert.Equal(4, _session.TakeNumber());
        Assert.Equal(3, _session.Acknowledged.Value);   // Another sequence number used this slot before.
    }

    private void TakeNumbers(int count)
    {
        for (var number = 1; number <= count; number++) Assert.Equal(number, _session.TakeNumber());
    }
}
