using System.Reflection;
using System.Text;

namespace RaftAkka.Repository.Tests;

/// <summary>What the build makes of the sources.</summary>
public sealed class BuildTests
{
    // A build for debugging does: a debugger looks for the sources there.
    [Fact]
    public void A_release_does_not_contain_the_path_of_its_build()
    {
        var assembly = typeof(RaftNode).Assembly;
        var isRelease = assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()!.Configuration == "Release";

        var namesFolder = File.ReadAllBytes(assembly.Location).AsSpan().IndexOf(Encoding.UTF8.GetBytes(Checkout.Root)) >= 0;

        Assert.NotEqual(isRelease, namesFolder);
    }

    // PackageTests pack all projects, but take too long for every commit.
    [Fact]
    [Needs(Need.Processes)]
    public void A_library_that_depends_on_Akka_can_be_packed()
    {
        using var sdk = new SdkFolder();
        var packages = sdk.NewFolder("packages");
        var build = typeof(RaftNode).Assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()!;

        sdk.RunDotNet(
            "msbuild", Checkout.PathOf("src/RaftAkka.Runtime"), "-t:Pack", "-p:NoBuild=true",
            $"-p:Configuration={build.Configuration}", $"-p:PackageOutputPath={packages}");

        Assert.Single(Directory.GetFiles(packages, "*.nupkg"));
    }

    [Fact]
    [Needs(Need.Processes)]
    public void A_clone_in_a_folder_named_tests_builds_packages_and_only_warns_of_advisories()
    {
        using var sdk = new SdkFolder();
        var clone = sdk.NewFolder("tests");
        var project = Path.Combine(sdk.NewFolder("tests/src/Library"), "Library.csproj");
        File.WriteAllText(project, """<Project Sdk="Microsoft.NET.Sdk" />""");
        string[] files = ["Directory.Build.props", "Directory.Packages.props", "src/Directory.Build.props"];
        foreach (var file in files) File.Copy(Checkout.PathOf(file), Path.Combine(clone, file));

        var evaluated = sdk.RunDotNet(
            "msbuild", project, "-p:Configuration=Release", "-getItem:PackageReference",
            "-getProperty:IsPackable,DeterministicSourcePaths,WarningsNotAsErrors");

        Assert.Contains("\"IsPackable\": \"true\"", evaluated, StringComparison.Ordinal);
        Assert.Contains("\"DeterministicSourcePaths\": \"true\"", evaluated, StringComparison.Ordinal);
        Assert.Contains("BannedApiAnalyzers", evaluated, StringComparison.Ordinal);
        Assert.Contains("NU1901;NU1902;NU1903;NU1904", evaluated, StringComparison.Ordinal);
    }
}
