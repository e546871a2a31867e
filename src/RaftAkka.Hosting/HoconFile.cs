using Akka.Configuration;
using RaftAkka.Hosting.Systems;
using RaftAkka.Settings;
using RaftAkka.Tcp;
using RaftAkka.Tls;

namespace RaftAkka.Hosting;

/// <summary>The HOCON file of a hosted server or client.</summary>
internal static class HoconFile
{
    /// <summary>Loads a file; an empty configuration without one, or after a mistake.</summary>
    public static Config Load(string? file, List<string> mistakes, List<string> warnings)
    {
        if (string.IsNullOrEmpty(file)) return Config.Empty;
        try
        {
            var loaded = RaftConfigFile.Load(file);
            warnings.AddRange(loaded.Warnings);
            return loaded.Config;
        }
        catch (RaftConfigurationException e)
        {
            mistakes.AddRange(MessageText.Lines(e.Mistakes).Select(mistake => $"{file}: {mistake}"));
            return Config.Empty;
        }
    }

    /// <summary>Loads a file for the application's actor system, which takes none of its own settings from there.</summary>
    public static Config LoadForApplicationSystem(string? file, List<string> mistakes, List<string> warnings)
    {
        var config = Load(file, mistakes, warnings);
        mistakes.AddRange(ApplicationSystem.Dispatchers.Prepend("akka").Where(config.HasPath).Select(section =>
            $"{file}: the section {section} has no effect in the application's actor system. Add it there with AddHocon."));
        return config;
    }

    /// <summary>Finds settings that an actor system of our own would ignore, and mistakes in those of TLS.</summary>
    public static void CheckSystem(Config config, List<string> mistakes)
    {
        mistakes.AddRange(ServerHosts.Decided.Where(set => config.HasPath(set.Key))
            .Select(set => $"{set.Key} has no effect here. {set.Value}."));
        mistakes.AddRange(TcpSettings.MistakesIn(config));
        try
        {
            TlsCredentials.Require(config);
        }
        catch (RaftConfigurationException e)
        {
            mistakes.AddRange(e.Mistakes);
        }
    }
}
