using RaftAkka.Testing.Model;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Workloads;

/// <summary>
/// In some seeds, each server has room for another small number of keys and leases. The model checks each
/// refusal against the limit in the log; this class checks that limit against the voters.
/// </summary>
internal static class SmallHeaps
{
    public const string LimitFits = "the store's limit fits every voter";

    private const long Plenty = 1L << 30;
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(30);

    public static long CapacityOf(World world, ServerId server)
    {
        var dice = new Dice(world.Settings.Seed);
        return dice.Fork("heaps").Chance(0.4) ? 1_500 + dice.Fork($"heap of {server}").Below(2_500) : Plenty;
    }

    /// <summary>Call after the faults have ended.</summary>
    public static bool LimitSettles(World world, StoreModel model) => world.RunUntil(
        () =>
        {
            var members = world.Protocol.Members;
            var voters = members.Members.Select(member => member.Id).Where(members.IsVoter).ToList();
            var sound = voters.FindAll(voter => !world[voter].IsDamaged);
            var smallest = sound.Min(voter => CapacityOf(world, voter));

            // A voter that never returns keeps an earlier limit in force.
            return model.MemoryLimit is not { } limit ? model.Memory < smallest / 4
                : sound.Count < voters.Count ? limit <= smallest
                : limit == smallest;
        },
        SettleTimeout);
}
