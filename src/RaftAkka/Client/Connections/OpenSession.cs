using RaftAkka.Protocol;

namespace RaftAkka.Client.Connections;

/// <summary>
/// A registered session: numbers the commands, and tracks up to which number the client needs no more results. A number
/// is finished when its command has a result or was given up, because the client never sends it again. The servers may
/// then forget the result, and must not apply a late copy.
/// </summary>
internal sealed class OpenSession
{
    private readonly bool[] _isFinished;
    private readonly int _span;
    private long _last;
    private long _acknowledged;

    /// <param name="id">The session's id.</param>
    /// <param name="span">The maximum distance between the oldest unfinished command and the newest one.</param>
    /// <param name="reserve">How much further urgent commands may go.</param>
    public OpenSession(SessionId id, int span, int reserve = 0)
    {
        (Id, _span) = (id, span);
        _isFinished = new bool[span + reserve];
    }

    public SessionId Id { get; }

    /// <summary>Every command up to this number is finished.</summary>
    public SequenceNumber Acknowledged => new(_acknowledged);

    /// <summary>
    /// Whether there is room for another command. There is none while an old command is unfinished and many newer ones are
    /// done: the servers would have to keep all their results.
    /// </summary>
    public bool HasRoom => _last - _acknowledged < _span;

    /// <summary>Whether there is room for another urgent command.</summary>
    public bool HasReserve => _last - _acknowledged < _isFinished.Length;

    public long TakeNumber()
    {
        _last++;
        return _last;
    }

    public void Finish(long sequence)
    {
        _isFinished[sequence % _isFinished.Length] = true;
        while (_acknowledged < _last)
        {
            ref var next = ref _isFinished[(_acknowledged + 1) % _isFinished.Length];
            if (!next) break;
            next = false;
            _acknowledged++;
        }
    }
}
