using Microsoft.Extensions.Configuration;

namespace RaftAkka.Hosting.Plans;

/// <summary>Checks the arguments of the calls that take the whole configuration.</summary>
internal static class WholeConfiguration
{
    /// <exception cref="ArgumentException">The configuration does not tell its sources.</exception>
    public static IConfigurationSection SectionOf(IConfiguration configuration, string sectionName)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        ArgumentException.ThrowIfNullOrWhiteSpace(sectionName);
        return configuration is IConfigurationRoot
            ? configuration.GetSection(sectionName)
            : throw new ArgumentException(
                $"A {configuration.GetType().Name} is not the whole configuration, so it does not tell the "
                + "order of its sources. Pass an IConfigurationRoot, such as builder.Configuration, and the "
                + $"section's full path, such as \"{configuration.GetSection(sectionName).Path}\".",
                nameof(configuration));
    }
}
