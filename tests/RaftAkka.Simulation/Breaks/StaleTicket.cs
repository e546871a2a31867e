using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Breaks;

/// <summary>
/// Writes are acknowledged by index instead of by ticket. So a durable write also counts for entries that have
/// replaced its own and are not on disk yet.
/// </summary>
internal sealed class StaleTicket : Breakage
{
    private readonly Dictionary<IActorRef, List<WriteLog>> _writes = [];

    public override bool Filter(SimulatedServer server, IActorRef receiver, ref Envelope envelope)
    {
        switch (envelope.Message)
        {
            case WriteLog write:
                WritesFrom(envelope.Sender).Add(write);
                break;
            case LogWritten written:
                envelope = new Envelope(new LogWritten(Vouched(WritesFrom(receiver), written.Through)), envelope.Sender);
                break;
        }

        return true;
    }

    private static WriteTicket Vouched(List<WriteLog> writes, WriteTicket through)
    {
        var highest = LogIndex.Zero;
        foreach (var write in writes)
            if (write.Ticket <= through && !write.Entries.IsEmpty) highest = LogIndex.Max(highest, write.Entries.Last.Index);

        foreach (var write in writes)
        {
            if (write.Ticket <= through) continue;
            if (write.Entries.IsEmpty || write.Entries.Last.Index > highest) break;
            through = write.Ticket;
        }

        return through;
    }

    // By writing actor, because tickets start over with each start of a server.
    private List<WriteLog> WritesFrom(IActorRef server)
    {
        if (!_writes.TryGetValue(server, out var writes)) _writes.Add(server, writes = []);
        return writes;
    }
}
