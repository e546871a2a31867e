using Akka.Actor.Setup;
using Akka.Hosting;

namespace RaftAkka.Hosting.AkkaInternals;

/// <summary>The setups that earlier calls have added to Akka.Hosting's builder.</summary>
internal static class BuilderSetups
{
    public static IEnumerable<T> Find<T>(AkkaConfigurationBuilder builder)
        where T : Setup => builder.Setups.OfType<T>();

    public static void Remove<T>(AkkaConfigurationBuilder builder)
        where T : Setup => builder.Setups.RemoveWhere(setup => setup is T);
}
