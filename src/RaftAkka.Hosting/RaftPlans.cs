using System.Collections.Concurrent;
using Microsoft.Extensions.Options;
using RaftAkka.Hosting.Plans;
using RaftAkka.Settings;

namespace RaftAkka.Hosting;

/// <summary>Resolves each registration's options into the settings of its server and client.</summary>
internal sealed class RaftPlans(
    IEnumerable<RaftRegistration> registrations, IOptionsMonitor<RaftOptions> servers,
    IOptionsMonitor<RaftClientOptions> clients)
{
    private readonly ConcurrentDictionary<string, ServerPlan> _fixed = new();

    /// <summary>The plan with which a server starts. The result of the first call is cached.</summary>
    /// <exception cref="OptionsValidationException">The options have mistakes; the message lists them.</exception>
    public ServerPlan Server(string name) => _fixed.GetOrAdd(name, _ => Foresee(name, new ConfigFiles()));

    /// <summary>
    /// The plan with which a server would start now. It is not cached, because a service that starts earlier
    /// may still write the server's configuration file.
    /// </summary>
    /// <inheritdoc cref="Server" path="/exception"/>
    public ServerPlan Foresee(string name, ConfigFiles files) => _fixed.GetValueOrDefault(name)
        ?? OptionPlans.Server([servers.Get(name)], Find(name).Group, [], files: files)! with
        {
            Section = Find(name).Section,
        };

    /// <exception cref="OptionsValidationException">The options have mistakes; the message lists them.</exception>
    public ClientPlan Client(string name)
    {
        var (registration, files) = (Find(name), new ConfigFiles());
        var server = registration.HasServer ? Foresee(name, files) : null;
        return OptionPlans.Client([clients.Get(name)], registration.Group, server, [], files: files)!;
    }

    private RaftRegistration Find(string name) => registrations.Single(known => known.Name == name);
}

/// <summary>Finds all mistakes in the options of a server.</summary>
internal sealed class ServerValidation(IEnumerable<RaftRegistration> registrations) : IValidateOptions<RaftOptions>
{
    public ValidateOptionsResult Validate(string? name, RaftOptions options)
    {
        if (registrations.FirstOrDefault(known => known.Name == name) is not { } registration) return ValidateOptionsResult.Skip;

        var mistakes = new List<string>();
        OptionPlans.Server([options], registration.Group, mistakes);
        return mistakes.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(MessageText.Lines(mistakes));
    }
}

/// <summary>Finds all mistakes in the options of a client.</summary>
internal sealed class ClientValidation(IEnumerable<RaftRegistration> registrations, IOptionsMonitor<RaftOptions> servers)
    : IValidateOptions<RaftClientOptions>
{
    public ValidateOptionsResult Validate(string? name, RaftClientOptions options)
    {
        if (registrations.FirstOrDefault(known => known.Name == name) is not { } registration) return ValidateOptionsResult.Skip;

        var mistakes = new List<string>();
        try
        {
            var server = registration.HasServer
                ? OptionPlans.Server([servers.Get(registration.Name)], registration.Group, mistakes)
                : null;
            OptionPlans.Client([options], registration.Group, server, mistakes);
        }
        catch (OptionsValidationException)
        {
            mistakes.AddRange(options.Configured.Mistakes);   // The server's options report their own.
        }

        return mistakes.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(MessageText.Lines(mistakes));
    }
}
