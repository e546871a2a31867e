using RaftAkka.Hosting.Plans;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Tool.Cli;

/// <summary>The environment variables that give the tools a secret. They replace that of a file.</summary>
internal static class SecretVariables
{
    public const string Secret = "RAFTAKKA_SECRET";
    public const string SecretFile = "RAFTAKKA_SECRET_FILE";

    /// <summary>The variables as a source of settings.</summary>
    /// <exception cref="RaftConfigurationException">A value is invalid; the message says why.</exception>
    public static SettingValues Read()
    {
        var text = Environment.GetEnvironmentVariable(Secret);
        var file = Environment.GetEnvironmentVariable(SecretFile);
        if (text is null && file is null) return SettingValues.None;

        var values = SettingValues.OfTexts(
            (SettingKeys.Secret, text ?? SecretSettings.Off),
            (SettingKeys.SecretFile, file ?? SecretSettings.Off));

        // Later readers would call a mistake by the setting's name, which the user has not written.
        if (SecretSettings.IsSet(values.Config))
            SecretSettings.Read(values.Section, key => key == SettingKeys.Secret ? Secret : SecretFile);
        return values;
    }
}
