using System.Text.Json.Serialization;
using NodaTime;
using NodaTime.Serialization.SystemTextJson;
using RaftAkka.Typed;

namespace RaftAkka.Tests.Typed;

/// <summary>Events that depend on other declarations: static instances, subtypes and a library.</summary>
internal static class Claims
{
    public interface IChange;

    public sealed class Money(decimal amount)
    {
        public static readonly Money LateFee = new(5);

        public decimal Amount { get; } = amount;
    }

    public sealed record Charged(Money Fee);

    public sealed record Created(string Name) : IChange;

    public sealed record Audited(IChange Change);

    public sealed record Filed(LocalDate On, Instant? At = null);

    public sealed record Lasted(Interval During);

    public sealed record Booked(DateInterval During);

    public sealed record Diary(
        Dictionary<LocalDate, Interval> Open, LocalDate?[] Days, ZonedDateTime Due, Period Term, object Last);

    public sealed record Box<T>(T Value);
}

/// <summary>The next release, with a higher fee, a second Created, and a converter on a member.</summary>
[StoredName("Claims")]
internal static class LaterClaims
{
    public interface IChange;

    public sealed class Money(decimal amount)
    {
        public static readonly Money LateFee = new(8);

        public decimal Amount { get; } = amount;
    }

    public sealed record Charged(Money Fee);

    public sealed record Box<T>(T Value);

    public sealed record Created(string Name) : IChange;

    [StoredName("Group.Created")]
    public sealed record GroupCreated(string Name) : IChange;

    public sealed record Logged(IChange Change);

    public sealed record Filed([property: NodaTimeDefaultJsonConverter] LocalDate On, Instant? At = null);
}

/// <summary>The second Created with the cure that keeps its name as an event.</summary>
[StoredName("Claims")]
internal static class CuredClaims
{
    [JsonDerivedType(typeof(GroupCreated), "GroupCreated")]
    public interface IChange;

    public sealed record Created(string Name) : IChange;

    [StoredName("Group.Created")]
    public sealed record GroupCreated(string Name) : IChange;

    public sealed record Audited(IChange Change);
}
