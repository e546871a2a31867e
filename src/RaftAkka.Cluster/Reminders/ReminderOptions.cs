using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Hocon;
using RaftAkka.Hosting.Runtime;

namespace RaftAkka.Cluster.Reminders;

/// <summary>The settings of <c>akka.raft-reminders</c>. What is not set here comes from HOCON.</summary>
public sealed class ReminderOptions
{
    /// <summary>The journal that stores them. Default <c>akka.persistence.journal.raft</c>.</summary>
    public string? JournalPluginId { get; set; }

    /// <summary>
    /// The most reminders a second from this node to one actor or shard type. Default 5,000.
    /// </summary>
    public int? MaxRate { get; set; }

    /// <summary>The wait for an acknowledgement after the first attempt. It doubles. Default 5 s.</summary>
    public TimeSpan? MinBackoff { get; set; }

    /// <summary>The longest wait between two attempts. Default 5 minutes.</summary>
    public TimeSpan? MaxBackoff { get; set; }

    /// <summary>The most pending reminders of one actor or shard type. Default 10 million.</summary>
    public int? MaxPending { get; set; }

    internal List<(string Name, Func<IActorRegistry, IActorRef?> Find)> Actors { get; } = [];

    /// <summary>
    /// Names an actor of the registry for <see cref="Recipient.Actor"/>. It may start later.
    /// </summary>
    /// <typeparam name="TKey">The actor's key in the registry.</typeparam>
    /// <returns>The same options.</returns>
    public ReminderOptions AddActor<TKey>(string name)
    {
        Actors.Add(
            (Recipient.Actor(name).Name, registry => registry.TryGet<TKey>(out var actor) ? actor : null));
        return this;
    }

    internal Config ToConfig()
    {
        (string Key, string? Text)[] values =
        [
            ("journal-plugin-id", JournalPluginId),
            ("max-rate", Text(MaxRate)), ("max-pending", Text(MaxPending)),
            ("min-backoff", Text(MinBackoff?.TotalMilliseconds, " ms")),
            ("max-backoff", Text(MaxBackoff?.TotalMilliseconds, " ms")),
        ];
        return HoconTree.FromPaths(values.Where(value => value.Text is not null)
            .Select(value => ($"{ReminderSettings.Section}.{value.Key}", HoconTree.FromText(value.Text!))))
            .ToConfig();
    }

    private static string? Text(double? number, string unit = "") =>
        number is null ? null : FormattableString.Invariant($"{number:0}{unit}");
}

/// <summary>Adds reminders in <c>AddAkka</c>.</summary>
public static class ReminderHosting
{
    /// <summary>
    /// Starts <see cref="RaftReminders"/> on the journal of <c>WithRaftPersistence</c>, with the health check
    /// <c>raft-reminders</c>. Call it before shard regions start. A further call adds to the options.
    /// </summary>
    /// <param name="builder">The builder of the application's actor system.</param>
    /// <param name="configure">Sets the options; null if all come from HOCON.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithReminders(
        this AkkaConfigurationBuilder builder, Action<ReminderOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var options = new ReminderOptions();
        configure?.Invoke(options);
        if (options.ToConfig() is { IsEmpty: false } config) builder.AddHocon(config, HoconAddMode.Prepend);
        builder.WithHealthCheck(
            ReminderMonitor.HealthCheckName,
            (system, _, stop) => RaftReminders.Get(system).Monitor.CheckHealthAsync(stop),
            HealthStatus.Degraded);
        return builder.WithStart((system, registry) =>
        {
            var recipients = RaftReminders.Get(system).Recipients;
            foreach (var (name, find) in options.Actors)
                recipients.Expect(name, () => Task.FromResult(find(registry)));
        });
    }
}
