using System.Globalization;

namespace RaftAkka.Backups;

/// <summary>A part of the log whose times cannot be trusted, because a leader's clock was wrong.</summary>
/// <param name="Earlier">An object that proves it, with the next one.</param>
/// <param name="Later">An object that follows it in the log, but has an earlier time.</param>
/// <param name="From">The last sound time before that part.</param>
/// <param name="Until">The first sound time after it; null while the end of the log is in doubt.</param>
internal sealed record ClockDoubt(
    BackupName Earlier, BackupName Later, DateTimeOffset From, DateTimeOffset? Until)
{
    /// <summary>How far the time has gone back.</summary>
    public TimeSpan Step => Earlier.Time - Later.Time;

    /// <summary>The proof, in a sentence.</summary>
    public string Facts => string.Create(
        CultureInfo.InvariantCulture,
        $"A leader's clock was wrong{Alternative}: the log of group {Later.Group} goes back by "
        + $"{Step.TotalSeconds:F0} s, from {BackupCatalogue.Text(Earlier.Time)} (term "
        + $"{Earlier.Last.Term.Value}) to {BackupCatalogue.Text(Later.Time)} (term "
        + $"{Later.Last.Term.Value}).");

    private string Alternative => Earlier.History.Founding == Later.History.Founding
        ? ""
        : $", or the cluster of history {Earlier.History} kept writing after its restore";

    /// <summary>The proof and its consequence, in sentences.</summary>
    public override string ToString() =>
        $"{Facts} A restore to a time cannot end among the writes after {BackupCatalogue.Text(From)}"
        + $"{(Until is { } until ? $" and before {BackupCatalogue.Text(until)}" : "")}.";
}
