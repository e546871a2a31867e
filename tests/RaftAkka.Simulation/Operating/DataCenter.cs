using RaftAkka.TestKit.Checks;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Operating;

/// <summary>The machines of all sites, on one network in which each can reach every other.</summary>
internal sealed class DataCenter(World world)
{
    private readonly Dictionary<string, SiteMachine> _machines = [];
    private int _names;

    public World World => world;

    public Dice Dice { get; } = world.Loop.Dice.Fork("data center");

    public TimeSpan Now => world.Loop.Now;

    /// <summary>How often each incident has happened, and each advice was followed.</summary>
    public Dictionary<string, long> Counts { get; } = [];

    /// <summary>
    /// When a process last started or ended, or a link changed. A status needs time to show that.
    /// </summary>
    public TimeSpan LastChange { get; set; }

    public MemberDisks Disks { get; } = new();

    public int AcknowledgedWrites { get; set; }

    public void Add(SiteMachine machine) => _machines.Add(machine.Address, machine);

    public SiteMachine? At(string address) => _machines.GetValueOrDefault(address);

    /// <summary>A name that nothing else has.</summary>
    public string NewName(string kind) => $"{kind}-{++_names}";

    public void Note(string what, string about = "")
    {
        Counts[what] = Counts.GetValueOrDefault(what) + 1;
        world.Events.Add("operator", what, about);
    }

    public void Cut(IEnumerable<SiteMachine> some, IEnumerable<SiteMachine> others)
    {
        world.Network.Split([.. some.Select(one => one.Name)], [.. others.Select(other => other.Name)]);
        LastChange = Now;
    }

    public void MendLinks()
    {
        world.Network.MendAll();
        LastChange = Now;
    }

    public void Wait(double seconds) => Await(() => false, seconds);

    public void WaitUpTo(double seconds) => Wait(seconds * Dice.Below(1000) / 1000);

    /// <returns>Whether the condition became true in time.</returns>
    /// <exception cref="PromiseBrokenException">A promise was broken.</exception>
    public bool Await(Func<bool> condition, double seconds)
    {
        var isMet = world.RunUntil(condition, TimeSpan.FromSeconds(seconds));
        return world.Violations.Any ? throw new PromiseBrokenException() : isMet;
    }

    /// <summary>
    /// For checks outside of actors. Those inside report to the world's <see cref="Violations"/>.
    /// </summary>
    /// <exception cref="PromiseBrokenException">The promise does not hold.</exception>
    public void Require(bool holds, string promise, Func<string> facts)
    {
        if (holds) return;

        world.Violations.Report(promise, facts());
        throw new PromiseBrokenException();
    }
}

/// <summary>Ends a seed whose violation is already reported.</summary>
internal sealed class PromiseBrokenException : Exception;
