using Akka.Configuration.Hocon;
using RaftAkka.Hocon;

namespace RaftAkka.Tests.Hocon;

/// <summary>Files to include, by their names. The only environment variable is HOST.</summary>
internal sealed class FilesInMemory : Dictionary<string, string>
{
    public HoconValue Load(string text)
    {
        this["main.conf"] = text;
        return new HoconLoader(
            file => TryGetValue(Path.GetFileName(file), out var content) ? new StringReader(content) : null,
            name => name == "HOST" ? "h1" : null).Load("main.conf");
    }
}
