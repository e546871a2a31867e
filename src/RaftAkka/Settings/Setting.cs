namespace RaftAkka.Settings;

/// <summary>One row of a <see cref="SettingTable{TSettings}"/>.</summary>
/// <param name="Key">The setting's key, without <c>raft</c> before it.</param>
/// <param name="Property">The property of the settings record.</param>
/// <param name="Read">Returns the record with the value from the configuration.</param>
/// <param name="Mistakes">The mistakes in the record's value. The second argument is the setting's name in messages.</param>
internal sealed record Setting<TSettings>(
    string Key,
    string Property,
    Func<SettingReader, TSettings, TSettings> Read,
    Func<TSettings, string, IEnumerable<string>> Mistakes);
