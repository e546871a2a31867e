using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Targets;

namespace RaftAkka.Settings;

/// <summary>The rules for single values. Each returns its mistakes, given the setting's name in messages.</summary>
internal static class SettingRules
{
    private static readonly TimeSpan DurationMax = TimeSpan.FromHours(24);

    /// <summary>Throws if there are mistakes.</summary>
    /// <param name="source">The name of the settings in the message, such as a file name.</param>
    /// <param name="mistakes">The mistakes in the settings.</param>
    public static void Require(string source, IReadOnlyList<string> mistakes)
    {
        if (mistakes.Count > 0) throw new RaftConfigurationException(source, mistakes);
    }

    public static IEnumerable<string> NotEmpty(string value, string name) =>
        If(value.Length == 0, () => $"{name} is missing. It has no default.");

    public static IEnumerable<string> OptionalName(string? text, string name) =>
        text is null || Names.IsValid(text)
            ? []
            : [$"{name} is '{text}'; expected 1 to {Names.LengthMax} letters, digits, dots, dashes or "
                + $"underscores.{Quotes.NoteOn(text)}"];

    public static IEnumerable<string> LaterErases(string? choice, string name) => If(
        choice is not (null or Operations.RestoreChoices.Repeat or Operations.RestoreChoices.Undo),
        () => $"{name} is '{choice}'; expected repeat or undo.");

    public static IEnumerable<string> Duration(TimeSpan duration, string name) => If(
        duration <= TimeSpan.Zero || duration > DurationMax,
        () => $"{name} is {Units.Duration(duration)}; expected more than 0 and at most {Units.Duration(DurationMax)}.");

    public static IEnumerable<string> BackupDuration(TimeSpan duration, string name) => If(
        duration < TimeSpan.FromSeconds(1) || duration > TimeSpan.FromDays(3650),
        () => $"{name} is {Units.Duration(duration)}; expected 1 s to 3650 d.");

    // The value is not shown, because an address may have a password in it.
    public static IEnumerable<string> BackupTarget(string? target, string name)
    {
        if (target is null) return [];
        if (TargetRules.Mistake(target) is { } mistake) return [$"{name} {mistake}"];

        try
        {
            BackupTargets.At(target).Dispose();
            return [];
        }
        catch (BackupTargetException e)
        {
            return [$"{name}: {e.Message}"];
        }
    }

    public static IEnumerable<string> Bytes(int bytes, int min, int max, string name) => If(
        bytes < min || bytes > max,
        () => $"{name} is {Units.Bytes(bytes)}; expected {Units.Bytes(min)} to {Units.Bytes(max)}.");

    public static IEnumerable<string> Count(long count, int min, string name) =>
        If(count < min, () => $"{name} is {count}; expected {min} or more.");

    public static IEnumerable<string> ActorSystem(string system, string name) => If(
        system.Length == 0 || !system.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_'),
        () => $"{name} is '{system}'. An actor system's name has letters, digits, dashes and underscores. "
            + "Write the name of the servers' actor system.");

    public static IEnumerable<string> Listen(string? address, string name)
    {
        if (address is not null && AddressRules.MistakeOfForm(address) is { } mistake)
            yield return $"{name}: the address \"{address}\" {mistake}";
    }

    public static IEnumerable<string> Address(string? address, string name)
    {
        if (address is not null && AddressRules.Mistake(address) is { } mistake)
            yield return $"{name}: the address \"{address}\" {mistake}";
    }

    public static IEnumerable<string> Members(IReadOnlyList<MemberAddress> members, string name)
    {
        if (members.Count > ServerList.MembersMax)
            yield return $"{name} has {members.Count} servers; the maximum is {ServerList.MembersMax}. "
                + "Clusters usually have 3 or 5.";
        foreach (var member in members)
            if (AddressRules.Mistake(member.Address) is { } mistake)
                yield return $"{name}: the address \"{member.Address}\" of {member.Server} {mistake}";
        foreach (var same in Repeated(members, member => member.Server.Value))
            yield return $"{name} has {same.Key} {same.Count()} times "
                + $"({string.Join(", ", same.Select(member => member.Address))}). Give each server its own id.";
        foreach (var same in Repeated(members, member => member.Address))
            yield return $"{name} has the address \"{same.Key}\" {same.Count()} times "
                + $"({string.Join(", ", same.Select(member => member.Server))}). Give each server its own host or port.";
    }

    public static IEnumerable<string> Seeds(IReadOnlyList<string> seeds, string name)
    {
        if (seeds.Count == 0) yield return $"{name} is empty. Write the address (host:port) of at least one server.";
        foreach (var seed in seeds)
            if (AddressRules.Mistake(seed) is { } mistake) yield return $"{name}: the address \"{seed}\" {mistake}";
        foreach (var same in Repeated(seeds, seed => seed))
            yield return $"{name} has the address \"{same.Key}\" {same.Count()} times. Remove the duplicates.";
    }

    public static IEnumerable<string> Spares(IReadOnlyList<string> spares, string name) =>
        spares.SelectMany(spare => spare.Contains(':') ? Address(spare, name) : If(
            !Names.IsValid(spare), () => $"{name}: \"{spare}\" is neither a server's id nor host:port."));

    private static IEnumerable<IGrouping<string, T>> Repeated<T>(IEnumerable<T> items, Func<T, string> by) =>
        items.GroupBy(by, StringComparer.Ordinal).Where(same => same.Count() > 1);

    private static string[] If(bool isWrong, Func<string> mistake) => isWrong ? [mistake()] : [];
}
