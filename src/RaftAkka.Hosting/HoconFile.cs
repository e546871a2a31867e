using Akka.Configuration;
using RaftAkka.Hosting.Systems;
using RaftAkka.Hosts;
using RaftAkka.Settings;
using RaftAkka.Tcp;
using RaftAkka.Tls;

namespace RaftAkka.Hosting;

/// <summary>The HOCON file of a hosted server or client.</summary>
/// <param name="Config">Its content.</param>
/// <param name="Warnings">What is suspicious in it, but may be meant.</param>
internal sealed record HoconFile(Config Config, IReadOnlyList<string> Warnings)
{
    /// <summary>Loads a file; an empty one without a path, or after a mistake.</summary>
    /// <param name="path">The path, or null.</param>
    /// <param name="mistakes">Gets the mistakes.</param>
    /// <param name="isForApplicationSystem">That actor system takes none of its own settings from there.</param>
    public static HoconFile Load(string? path, List<string> mistakes, bool isForApplicationSystem = false)
    {
        if (string.IsNullOrEmpty(path)) return new(Config.Empty, []);
        try
        {
            var file = RaftConfigFile.Load(path);
            if (isForApplicationSystem)
                mistakes.AddRange(HostSettings.Dispatchers.Prepend("akka").Where(file.Config.HasPath).Select(section =>
                    $"{path}: the section {section} has no effect in the application's actor system. Add it there with AddHocon."));
            return new(file.Config, file.Warnings);
        }
        catch (RaftConfigurationException e)
        {
            mistakes.AddRange(MessageText.Lines(e.Mistakes).Select(mistake => $"{path}: {mistake}"));
            return new(Config.Empty, []);
        }
    }

    /// <summary>Finds settings that an actor system of our own would ignore, and mistakes in those of TLS.</summary>
    /// <param name="config">The HOCON of all sources.</param>
    /// <param name="mistakes">Gets the mistakes.</param>
    /// <param name="isLoneClient">Whether to check the certificate, too. A server does that at its start.</param>
    public static void CheckSystem(Config config, List<string> mistakes, bool isLoneClient = false)
    {
        mistakes.AddRange(ServerHosts.Decided.Where(set => config.HasPath(set.Key))
            .Select(set => $"{set.Key} has no effect here. {set.Value}."));
        mistakes.AddRange(TcpSettings.MistakesIn(config));
        try
        {
            TlsCredentials.Require(config);
            if (isLoneClient && mistakes.Count == 0) TlsCheck.Run(config, server: null, DateTimeOffset.UtcNow);
        }
        catch (RaftConfigurationException e)
        {
            mistakes.AddRange(e.Mistakes);
        }
    }
}
