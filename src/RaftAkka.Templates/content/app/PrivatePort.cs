using System.Net;

namespace Shop;

/// <summary>A second HTTP port, for what the public must not see.</summary>
public static class PrivatePort
{
    /// <summary>Listens on the setting PrivatePort: on loopback, and on PrivateAddress if set.</summary>
    /// <returns>The port. Compare it with a connection's LocalPort, since a caller chooses Host.</returns>
    public static int ListenOnPrivatePort(this WebApplication app)
    {
        var settings = app.Configuration;
        var port = settings.GetValue<int>("PrivatePort");
        var endpoints = settings.GetSection("Kestrel:Endpoints").GetChildren().ToList();
        var publicUrls = endpoints is [] ? PublicUrls(settings) : [.. endpoints.Select(one => one["Url"]!)];
        if (port < 1 || publicUrls.Any(one => BindingAddress.Parse(one).Port == port))
            throw new InvalidOperationException($"PrivatePort is {port}. Give it a port of its own.");

        // Kestrel's endpoints replace app.Urls, and those replace the public addresses of the settings.
        var urls = PrivateAddresses(settings).Select(address => $"http://{new IPEndPoint(address, port)}/");
        if (endpoints is []) foreach (var url in publicUrls.Concat(urls)) app.Urls.Add(url);
        else foreach (var (n, url) in urls.Index()) settings[$"Kestrel:Endpoints:Private{n}:Url"] = url;
        return port;
    }

    // For a host's name, Kestrel would listen on all addresses.
    private static IPAddress[] PrivateAddresses(IConfiguration settings)
    {
        if (settings["PrivateAddress"]?.Trim() is not { Length: > 0 } text) return [IPAddress.Loopback];
        if (!IPAddress.TryParse(text, out var address))
            throw new InvalidOperationException($"PrivateAddress is '{text}'. Give it an IP address.");

        var isAny = address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);
        return isAny || IPAddress.IsLoopback(address) ? [address] : [IPAddress.Loopback, address];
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
