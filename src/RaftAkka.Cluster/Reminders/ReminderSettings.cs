using Akka.Configuration;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Reminders;

/// <summary>The section <c>akka.raft-reminders</c>: see <c>reference.conf</c> in this folder.</summary>
internal sealed record ReminderSettings(
    string Journal, int MaxRate, TimeSpan MinBackoff, TimeSpan MaxBackoff, int MaxPending,
    IReadOnlyDictionary<string, string> Actors)
{
    public const string Section = "akka.raft-reminders";

    public static readonly Config Defaults = ConfigurationFactory.FromResource(
        "RaftAkka.Cluster.Reminders.reference.conf", typeof(ReminderSettings).Assembly);

    /// <summary>The limit of <see cref="ReminderBrake"/>, at least 5. Only tests change it.</summary>
    public int UnacknowledgedMax { get; init; } = 5000;

    /// <summary>
    /// The memory for further reminders to a recipient that acknowledges none. Only tests change it.
    /// </summary>
    public int StallCreditBytes { get; init; } = 32 << 20;

    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public static ReminderSettings Read(Config application)
    {
        var (mistakes, defaults) = (new List<string>(), Defaults.GetConfig(Section));
        var own = new SettingReader(application.WithFallback(Defaults).GetValue(Section), Section, mistakes);
        own.RefuseUnknown([.. defaults.Root.GetObject().Items.Keys]);
        var actors = (own.Find("actors")?.GetObject()?.Items ?? [])
            .ToDictionary(actor => actor.Key, actor => actor.Value.GetString() ?? "");
        foreach (var (name, path) in actors)
            if (name.Contains('/', StringComparison.Ordinal) || !path.StartsWith('/'))
                mistakes.Add($"{Section}.actors.{name} needs a name without a slash, and a path from /.");

        var read = new ReminderSettings(
            own.RequiredText("journal-plugin-id", defaults.GetString("journal-plugin-id")), Count("max-rate"),
            Duration("min-backoff"), Duration("max-backoff"), Count("max-pending"), actors);
        SettingRules.Require("The settings of reminders", mistakes);
        return read.MaxBackoff < read.MinBackoff ? read with { MaxBackoff = read.MinBackoff } : read;

        int Count(string key)
        {
            var count = own.Count(key, defaults.GetInt(key));
            mistakes.AddRange(SettingRules.Count(count, 1, own.NameOf(key)));
            return count;
        }

        TimeSpan Duration(string key)
        {
            var duration = own.Duration(key, defaults.GetTimeSpan(key));
            mistakes.AddRange(SettingRules.Duration(duration, own.NameOf(key)));
            return duration;
        }
    }
}
