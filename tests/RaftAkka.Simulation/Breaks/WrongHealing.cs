using RaftAkka.Log;
using RaftAkka.Server.State;

namespace RaftAkka.Simulation.Breaks;

/// <summary>The rules of healing, with one of their guards taken away.</summary>
internal sealed record WrongHealing : ServerRules
{
    public HealingGuard? Ignores { get; init; }

    public Func<JoinFacts, JoinFacts> Mistakes { get; init; } = own => own;

    public bool TakesLateRequests { get; init; }

    public bool DeletesAtOnce { get; init; }

    public bool HealsAnyFailure { get; init; }

    public bool HealsAlone { get; init; }

    public bool TrustsOneRead { get; init; }

    public bool NeverRests { get; init; }

    /// <summary>Runs when a server has found damage, before it reads again.</summary>
    public Action Suspects { get; init; } = () => { };

    /// <summary>The ids that the guards see as removed, if not the real ones.</summary>
    public ServerId[]? Removed { get; init; }

    public override FoundDamage? DamageOf(Exception cause) =>
        base.DamageOf(cause) ?? (HealsAnyFailure ? new(DamageKind.InvalidBytes, cause.Message) : null);

    public override bool IsProven(FoundDamage damage, FoundDamage? foundBefore)
    {
        Suspects();
        return TrustsOneRead || base.IsProven(damage, foundBefore);
    }

    public override bool MustRest(int repairsInLastHour) => !NeverRests && base.MustRest(repairsInLastHour);

    public override bool HasPeer(IEnumerable<string?> addresses, string? own) =>
        HealsAlone || base.HasPeer(addresses, own);

    public override JoinDecision Join(JoinFacts own, Member? seat) => base.Join(Mistakes(own), seat);

    public override bool IsCurrent(LogIndex seen, LogIndex present) =>
        TakesLateRequests || base.IsCurrent(seen, present);

    public override IEnumerable<(HealingGuard Guard, string Facts)> Obstacles(
        Configuration members, Member? seat, Func<ServerId, MemberHealth> health) =>
        base.Obstacles(Removed is null ? members : Configuration.Of(members.Members, Removed), seat, health)
            .Where(obstacle => obstacle.Guard != Ignores);

    public override bool IsFullMember(Configuration? committed, ServerId server) =>
        DeletesAtOnce || base.IsFullMember(committed, server);
}
