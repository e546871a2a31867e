using Akka.Configuration;
using Akka.Hosting;

namespace RaftAkka.Hosting.Runtime;

/// <summary>One of the <see cref="StopSteps"/>. When it runs depends on its type.</summary>
/// <param name="Name">Its name in the log, and in Akka's coordinated shutdown.</param>
/// <param name="Limit">
/// How long the stop waits for it. An action adds the time that the user's settings give it.
/// </param>
internal abstract record StopStep(string Name, TimeSpan Limit);

/// <summary>Runs in a phase of Akka's coordinated shutdown, beside the other steps of that phase.</summary>
internal sealed record InPhase(string Phase, string Name, TimeSpan Limit) : StopStep(Name, Limit)
{
    private static readonly TimeSpan AkkasPhaseTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Whether it runs after the actors below /user if its phase has not run it: the application can turn the
    /// coordinated shutdown off, or that can pass the phase while the node still starts.
    /// </summary>
    public bool IsRequired { get; init; }

    /// <summary>Raises the timeout of the phase if Akka would otherwise end it before this step.</summary>
    /// <param name="builder">The builder of the application's actor system.</param>
    /// <param name="configured">The time that the user's settings add to the limit.</param>
    public void ExtendPhase(AkkaConfigurationBuilder builder, TimeSpan configured)
    {
        var (key, needed) = ($"akka.coordinated-shutdown.phases.{Phase}.timeout", Limit + configured);
        var config = builder.Configuration.GetOrElse(Config.Empty);
        var usual = config.GetTimeSpan("akka.coordinated-shutdown.default-phase-timeout", AkkasPhaseTimeout);
        if (config.GetTimeSpan(key, usual) < needed)
            builder.AddHocon($"{key} = {needed.TotalMilliseconds:0} ms", HoconAddMode.Prepend);
    }
}

/// <summary>Runs when the actors below /user have stopped, after the steps before it.</summary>
internal sealed record AfterUserActors(string Name, TimeSpan Limit) : StopStep(Name, Limit);

/// <summary>Runs when all actors have stopped, also those of sharding, after the steps before it.</summary>
internal sealed record AfterAllActors(string Name, TimeSpan Limit) : StopStep(Name, Limit);
