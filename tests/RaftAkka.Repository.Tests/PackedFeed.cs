using System.Reflection;

namespace RaftAkka.Repository.Tests;

/// <summary>
/// A folder with the packages of this build, and a folder for applications that use them. Their NuGet reads what the build has
/// downloaded, and writes nothing there.
/// </summary>
public sealed class PackedFeed : SdkFolder
{
    public PackedFeed()
    {
        Directory.CreateDirectory(Packages);
        LinkDownloadedPackages();
        File.WriteAllText(Path.Combine(Root, "NuGet.config"), $"""
            <configuration>
              <packageSources><add key="packed" value="{Packages}" /></packageSources>
              <fallbackPackageFolders><clear /><add key="downloaded" value="{Downloaded}" /></fallbackPackageFolders>
            </configuration>
            """);

        // One process for all projects, which takes a fifth of the time. The journal's tool references the
        // other one, whose package would lack our libraries if both shared one evaluation of that project.
        var projects = Path.Combine(Root, "pack.proj");
        File.WriteAllText(projects, $"""
            <Project>
              <ItemGroup>
                <Packed Include="{Checkout.PathOf("src")}/*/*.csproj" />
                <Packed Update="{Checkout.PathOf("src")}/RaftAkka.Tool/*.csproj"
                        AdditionalProperties="Alone=true" />
              </ItemGroup>
              <Target Name="Pack">
                <MSBuild Projects="@(Packed)" Targets="Pack"
                         Properties="NoBuild=true;Configuration={Configuration};PackageOutputPath={Packages}" />
              </Target>
            </Project>
            """);
        try
        {
            RunDotNet("msbuild", projects, "-t:Pack", "-m:1", "-nologo", "-v:q", "-nodeReuse:false");
        }
        catch
        {
            Dispose();   // xunit only disposes a fixture that was constructed.
            throw;
        }
    }

    public string Packages => Path.Combine(Root, "packages");

    /// <summary>The packages of others that the build has downloaded. It also serves as a feed.</summary>
    public string Downloaded => Path.Combine(Root, "downloaded");

    private static string Configuration =>
        typeof(RaftNode).Assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()!.Configuration;

    // After a developer has tried the template, NuGet also has packages of ours, which would hide those of this build.
    private void LinkDownloadedPackages()
    {
        Directory.CreateDirectory(Downloaded);
        foreach (var package in new DirectoryInfo(Metadata("NuGetPackageRoot")).EnumerateDirectories())
            if (!package.Name.StartsWith("raftakka", StringComparison.Ordinal))
                Directory.CreateSymbolicLink(Path.Combine(Downloaded, package.Name), package.FullName);
    }

    private static string Metadata(string key) =>
        typeof(PackedFeed).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().First(one => one.Key == key).Value!;
}

/// <summary>The tests that share one feed.</summary>
[CollectionDefinition(nameof(PackedFeed))]
public sealed class PackedFeedUsers : ICollectionFixture<PackedFeed>;
