using System.Reflection;

namespace RaftAkka.Hosting.Runtime;

/// <summary>
/// Some tools run an application's <c>Main</c> only to look at its services, and even start its host: the
/// generators of OpenAPI documents during a build, and <c>dotnet ef</c>. A node must then neither open its
/// data nor reach its cluster. So no server or view starts, and clients exist but never connect.
/// </summary>
internal static class Inspection
{
    // Such a tool is the process's entry assembly. Microsoft documents this test for its own generator.
    private static readonly string[] Tools =
        ["GetDocument.Insider", "ef", "dotnet-swagger", "NSwag.AspNetCore.Launcher"];

    public static bool IsRunning => Tools.Contains(Assembly.GetEntryAssembly()?.GetName().Name);
}
