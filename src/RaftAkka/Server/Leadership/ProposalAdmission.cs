using Akka.Actor;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.Messages;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Leadership;

/// <summary>
/// Decides whether and when a client's proposal joins the <see cref="ProposalQueue"/>. While there is a
/// <see cref="WriteRate.Limit"/>, commands wait here. Urgent commands and session entries do not wait, and
/// the leader's own entries never pass through here.
/// </summary>
internal sealed class ProposalAdmission(
    ServerContext server, FeatureGate features, LoginGate logins, DiskGate disks, ProposalQueue proposals,
    WriteRate rate)
{
    // Small batches have their own queue, because one large batch can use up many seconds of the rate. They
    // may overtake large ones, but a client that needs ordering sends one batch at a time.
    private const int SmallBytesMax = 4 * 1024;

    // Keeps the queues short: waiting bytes count towards the limit for their client's host, and above that
    // limit the host's reads are refused.
    private const int WaitingShareDivisor = 16;

    private readonly RateQueue<Waiting> _small = new();
    private readonly RateQueue<Waiting> _large = new();

    public WriteRate Rate => rate;

    public void OnPropose(Propose propose, IActorRef sender)
    {
        if (!rate.IsLimited || propose.IsUrgent || propose.Kind != EntryKind.Commands)
        {
            Admit(propose, sender);
            return;
        }

        var queue = propose.Payload.Length <= SmallBytesMax ? _small : _large;
        if (queue.Bytes > server.Settings.UncommittedBytesMax / WaitingShareDivisor)
        {
            server.Refuse(
                sender, propose.Batch, RefusalReason.Busy,
                $"{queue.Bytes} bytes of commands already wait at {server.Id}. {rate.Facts}");
            return;
        }

        queue.Add(new Waiting(propose, sender), RecordCodec.HeaderBytes + propose.Payload.Length);
        AdmitDue(queue);
    }

    /// <summary>Call when the leadership begins, and with each heartbeat.</summary>
    public void Beat()
    {
        rate.Update();
        AdmitDue(_small);
        AdmitDue(_large);
    }

    /// <summary>Call when the leadership ends. The waiting proposals are definitely not in any log.</summary>
    public void RefuseAll()
    {
        foreach (var (propose, sender) in _small.Take(null, server.Now).Concat(_large.Take(null, server.Now)))
            server.Refuse(sender, propose.Batch, RefusalReason.NotLeader, "");
        proposals.RefuseAll();
    }

    private void AdmitDue(RateQueue<Waiting> queue)
    {
        foreach (var (propose, sender) in queue.Take(rate.Limit, server.Now)) Admit(propose, sender);
    }

    private void Admit(Propose propose, IActorRef sender)
    {
        if (!logins.Admits(propose, sender) || !features.Admits(propose, sender)) return;

        var busy = propose.IsUrgent ? proposals.UrgentBusyReason : proposals.BusyReason;
        if (busy is { } why) server.Refuse(sender, propose.Batch, RefusalReason.Busy, why);
        else if (disks.Admits(propose, sender)) proposals.Add(ProposalOf(propose, sender));
    }

    private static Proposal ProposalOf(Propose propose, IActorRef sender) =>
        new(sender, propose.Batch, propose.Kind, propose.Payload) { Trace = propose.Trace };

    private readonly record struct Waiting(Propose Propose, IActorRef Sender);
}
