using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Server.Archiving;

/// <summary>
/// The full backups that operators have asked for. The server answers from here, because the
/// <see cref="BackupKeeper"/> may be waiting for the target. An order needs a backup that begins after it.
/// </summary>
internal sealed class FullBackupOrders
{
    private const int OrdersMax = 64;

    private readonly Lock _changing = new();
    private readonly List<(long Id, FullBackupStage Stage, string Facts)> _orders = [];

    public bool HasWaiting
    {
        get
        {
            lock (_changing) return _orders.Exists(order => order.Stage == FullBackupStage.Waiting);
        }
    }

    /// <summary>Adds an order unless it is known, and tells how far it is.</summary>
    public (FullBackupStage Stage, string Facts) Place(long id)
    {
        lock (_changing)
        {
            if (_orders.FindIndex(order => order.Id == id) is >= 0 and var known)
                return (_orders[known].Stage, _orders[known].Facts);

            if (_orders.Count == OrdersMax) _orders.RemoveAt(0);
            _orders.Add((id, FullBackupStage.Waiting, ""));
            return (FullBackupStage.Waiting, "");
        }
    }

    /// <summary>Takes all orders from one stage to another.</summary>
    public void Move(FullBackupStage from, FullBackupStage to, string facts = "")
    {
        lock (_changing)
            for (var i = 0; i < _orders.Count; i++)
                if (_orders[i].Stage == from) _orders[i] = (_orders[i].Id, to, facts);
    }

    /// <summary>Call when the server stops writing. A client that still waits repeats its order.</summary>
    public void DropWaiting()
    {
        lock (_changing) _orders.RemoveAll(order => order.Stage == FullBackupStage.Waiting);
    }
}
