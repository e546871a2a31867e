using RaftAkka.Settings;

namespace Shop;

/// <summary>A second HTTP port, for what the public must not see.</summary>
public static class PrivatePort
{
    /// <summary>Listens on the setting PrivatePort, on loopback only.</summary>
    /// <returns>The port. Compare it with a connection's LocalPort, since a caller chooses Host.</returns>
    public static int ListenOnPrivatePort(this WebApplication app)
    {
        var settings = app.Configuration;
        var port = settings.GetValue<int>("PrivatePort");
        var endpoints = settings.GetSection("Kestrel:Endpoints").GetChildren().ToList();
        var publicUrls = endpoints is [] ? PublicUrls(settings) : [.. endpoints.Select(one => one["Url"]!)];
        if (port < 1 || publicUrls.Any(one => BindingAddress.Parse(one).Port == port))
            throw new RaftConfigurationException(
                "The configuration", [$"PrivatePort is {port}. Give it a port of its own."]);

        // Kestrel's endpoints replace app.Urls, and those replace the public addresses of the settings.
        var url = $"http://127.0.0.1:{port}/";
        if (endpoints is []) foreach (var one in publicUrls.Append(url)) app.Urls.Add(one);
        else settings["Kestrel:Endpoints:Private:Url"] = url;
        return port;
    }

    // As ASP.NET Core chooses them.
    private static string[] PublicUrls(IConfiguration settings)
    {
        string[] ofPorts = [.. UrlsOf("http"), .. UrlsOf("https")];
        return List("urls") is [_, ..] urls ? urls : ofPorts is [] ? ["http://localhost:5000"] : ofPorts;

        IEnumerable<string> UrlsOf(string scheme) => List($"{scheme}_ports").Select(x => $"{scheme}://*:{x}");

        string[] List(string key) =>
            settings[key]?.Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            ?? [];
    }
}
