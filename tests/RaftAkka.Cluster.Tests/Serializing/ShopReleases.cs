using Akka.Actor;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Serializing;

/// <summary>Two releases of an application. Each actor system knows the types of one.</summary>
internal static class ShopReleases
{
    public static TypedValueOptions Of(Type release, bool readOnly = false) =>
        new(release.Assembly) { Includes = type => type.DeclaringType == release, ReadOnly = readOnly };

    [StoredName("Shop")]
    internal static class First
    {
        public enum Wrapping { Plain, Gift }

        public interface IOwnFormat;

        public sealed record Placed(int Amount, IReadOnlyList<string> Labels, Wrapping Wrapping);

        public sealed record Paid(int Amount);

        public sealed record Query(IActorRef ReplyTo);

        public sealed record Blob : IOwnFormat;
    }

    [StoredName("Shop")]
    internal static class Second
    {
        public enum Wrapping { Plain, Paper, Gift }

        [StoredName("Shop.Placed")]
        public sealed record Ordered(int Amount, string[] Labels, Wrapping Wrapping, int Quantity = 1);

        public sealed record Paid(int Amount);

        public sealed record Shipped;
    }
}
