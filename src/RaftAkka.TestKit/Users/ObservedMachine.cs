using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.TestKit.Checks;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.TestKit.Users;

/// <summary>Checks a user's promises whenever the state of a server's machine has changed.</summary>
internal sealed class ObservedMachine(IStateMachine machine, ServerId server, StatePromises promises, Violations violations)
    : MachineDecorator(machine)
{
    /// <summary>The end of the latest batch of a machine on disk, which may store it.</summary>
    public EntryId BatchEnd { get; private set; }

    public override void EndBatch(EntryId last) => base.EndBatch(BatchEnd = last);

    public override ReadOnlyMemory<byte> Apply(in CommittedCommand command)
    {
        var body = command.Body;
        try
        {
            var result = base.Apply(command);
            promises.Check(Inner, violations, () => $"on {server} after {Printable.Of(body.Span)}");
            return result;
        }
        catch (Exception e) when (!SimulatedServer.IsTheDisks(e))
        {
            violations.Report("no command throws", $"{Printable.Of(body.Span)} would stop every server: {e}");
            throw;
        }
    }

    public override void Tick(TimeSpan elapsed, DateTimeOffset time)
    {
        try
        {
            base.Tick(elapsed, time);
            if (IsTimed) promises.Check(Inner, violations, () => $"on {server} after a tick of {elapsed}");
        }
        catch (Exception e) when (!SimulatedServer.IsTheDisks(e))
        {
            violations.Report("no tick throws", $"a tick of {elapsed} would stop every server: {e}");
            throw;
        }
    }

    public override void Restore(Stream snapshot)
    {
        base.Restore(snapshot);
        promises.Check(Inner, violations, () => $"on {server} after it restored a snapshot");
    }

    public override void Open(IStateWriter state)
    {
        base.Open(state);
        promises.Check(Inner, violations, () => $"on {server} after it opened its state");
    }
}
