using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Workloads;

/// <summary>
/// Sets one server's calendar wrong and right again, while it runs or across its restarts. It also knows the
/// true time of each reading.
/// </summary>
internal sealed class WrongCalendar(World world, Dice dice)
{
    private static readonly TimeSpan[] Errors =
        [TimeSpan.FromSeconds(20), TimeSpan.FromHours(1), TimeSpan.FromDays(30)];

    private readonly List<(TimeSpan From, TimeSpan Until)> _periods = [];
    private SimulatedServer? _server;
    private bool _isOver;

    /// <summary>How far the calendar is ahead while it is wrong; negative for a slow one.</summary>
    public TimeSpan Offset { get; } = dice.Pick(Errors) * dice.Pick([-1, 1]);

    public int TimesWrong => _periods.Count;

    public bool IsWrong => _periods is [.., var last] && last.Until == TimeSpan.MaxValue;

    /// <param name="hasBackup">A clock that is wrong from the first backup on contradicts nothing.</param>
    public void Begin(Func<bool> hasBackup)
    {
        var pause = dice.Exponential(TimeSpan.FromMilliseconds(IsWrong ? 1000 : 600));
        world.Loop.Agenda.Plan(world.Loop.Now + pause, null, () =>
        {
            if (_isOver) return;

            if (IsWrong) SetRight();
            else if (hasBackup() && (_server ??= world.Leader) is not null) SetWrong();
            Begin(hasBackup);
        });
    }

    public void End()
    {
        _isOver = true;
        if (IsWrong) SetRight();
    }

    /// <summary>Whether the wrong calendar has given a reading that became known at a true time.</summary>
    public bool HasMisdated(DateTimeOffset reading, TimeSpan knownAt)
    {
        var asRight = reading - SimulatedClock.Epoch;
        var asWrong = asRight - Offset;
        var untruncated = asWrong + TimeSpan.FromMilliseconds(1);
        return asWrong <= knownAt && (asRight > knownAt || asWrong > asRight)
            && _periods.Any(period => period.From <= untruncated && asWrong <= period.Until);
    }

    /// <summary>When such a reading was really taken.</summary>
    public TimeSpan TrueTimeOf(DateTimeOffset reading, TimeSpan knownAt) =>
        reading - SimulatedClock.Epoch - (HasMisdated(reading, knownAt) ? Offset : TimeSpan.Zero);

    private void SetWrong()
    {
        _periods.Add((world.Loop.Now, TimeSpan.MaxValue));
        Set(Offset);
    }

    private void SetRight()
    {
        _periods[^1] = (_periods[^1].From, world.Loop.Now);
        Set(TimeSpan.Zero);
    }

    private void Set(TimeSpan offset)
    {
        _server!.CalendarOffset = offset;
        if (_server.Host is { } host) host.CalendarOffset = offset;
        world.Events.Add(_server.Name, $"has a calendar that is {offset} ahead");
    }
}
