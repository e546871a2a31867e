using RaftAkka.Tls;

namespace RaftAkka.Tests.Tcp;

public sealed class ReadPausesTests
{
    private readonly ReadPauses _pauses = new();
    private int _runs;

    [Fact]
    public void An_action_runs_at_once_while_a_read_waits()
    {
        _pauses.End();
        _pauses.Begin();

        _pauses.Run(() => _runs++);

        Assert.Equal(1, _runs);
    }

    [Fact]
    public void An_action_beside_a_read_runs_once_in_its_next_pause()
    {
        _pauses.End();
        _pauses.Run(() => _runs++);
        Assert.Equal(0, _runs);

        _pauses.Begin();
        Assert.Equal(1, _runs);

        _pauses.End();
        _pauses.Begin();
        Assert.Equal(1, _runs);
    }
}
