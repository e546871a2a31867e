using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;

namespace RaftAkka.Hosting;

/// <summary>One call of <c>AddRaft</c> or <c>AddRaftClient</c>.</summary>
/// <param name="Name">The name in the call; empty if there is none.</param>
/// <param name="HasServer">Whether the call hosts a server.</param>
internal sealed record RaftRegistration(string Name, bool HasServer)
{
    /// <summary>The group's name if no source has one.</summary>
    public string Group => Name.Length > 0 ? Name : "raft";

    /// <summary>The section of the application's configuration.</summary>
    public string Section => Name.Length > 0 ? $"Raft:Groups:{Name}" : "Raft";
}

/// <summary>Fills the options from the application's configuration, before the application's own code changes them.</summary>
internal sealed class ConfiguredOptions(IEnumerable<RaftRegistration> registrations, IConfiguration? configuration = null)
    : IConfigureNamedOptions<RaftOptions>, IConfigureNamedOptions<RaftClientOptions>
{
    public const string Client = "Client";
    public const string Groups = "Groups";

    public void Configure(RaftOptions options) => Configure(Options.DefaultName, options);

    public void Configure(RaftClientOptions options) => Configure(Options.DefaultName, options);

    public void Configure(string? name, RaftOptions options)
    {
        if (Find(name) is not var (registration, section)) return;

        options.Read(section, configuration);
        options.Configured.Mistakes.AddRange(WithoutReader(registration));
    }

    public void Configure(string? name, RaftClientOptions options)
    {
        if (Find(name) is not var (registration, section)) return;

        options.Read(section.GetSection(Client), configuration);
        if (registration.HasServer) return;

        // Without a server, nothing else reads the rest of the section.
        options.Configured.Mistakes.AddRange(section.GetChildren()
            .Where(child => !child.Key.Equals(Client, StringComparison.OrdinalIgnoreCase)
                && !child.Key.Equals(Groups, StringComparison.OrdinalIgnoreCase))
            .Select(child => $"{child.Path} has no effect: this application has only a client. Its settings are in "
                + $"{section.Path}:{Client}."));
        options.Configured.Mistakes.AddRange(WithoutReader(registration));
    }

    private (RaftRegistration Registration, IConfigurationSection Section)? Find(string? name) =>
        configuration is not null && registrations.FirstOrDefault(known => known.Name == name) is { } registration
            ? (registration, configuration.GetSection(registration.Section))
            : null;

    // A setting that no registration reads has no effect. Only the first registration reports it.
    private IEnumerable<string> WithoutReader(RaftRegistration registration)
    {
        if (registration != registrations.First()) yield break;

        var raft = configuration!.GetSection("Raft");
        var groups = raft.GetSection(Groups);
        if (registrations.All(known => known.Name.Length > 0))
            foreach (var child in raft.GetChildren().Where(child => !child.Key.Equals(Groups, StringComparison.OrdinalIgnoreCase)))
                yield return $"{child.Path} has no effect: all groups of this application have names. Move it to {groups.Path}:NAME.";
        foreach (var nested in groups.GetChildren().Select(group => group.GetSection(Groups)).Where(nested => nested.Exists()))
            yield return $"{nested.Path} has no effect: a group has no groups. Move them to {groups.Path}.";
        foreach (var group in groups.GetChildren())
            if (!registrations.Any(known => known.Name.Equals(group.Key, StringComparison.OrdinalIgnoreCase)))
                yield return $"{group.Path} has no effect: the application calls neither AddRaft(\"{group.Key}\") nor "
                    + $"AddRaftClient(\"{group.Key}\"). Beside them, a group of WithRaft takes its options from code or HOCON.";
    }
}
