using RaftAkka.Cluster.Tests.Defaults;
using RaftAkka.Cluster.Tests.Lifetime;
using RaftAkka.Cluster.Tests.Reporting;

// tests/campaigns/operations/application-page.mjs opens its page in a browser.
if (args is ["page"])
{
    await PageProgram.RunAsync();
    return;
}

// The tests start this program as their child processes.
if (args is ["web", .. var settings])
{
    await RefusedStartTests.RunApplicationAsync(settings);
    return;
}

if (args is [OwnNetwork.Verb, var type, var method])
{
    await OwnNetwork.RunPartAsync(type, method);
    return;
}

if (args is not ["start", var ending, var directory])
{
    Console.Error.WriteLine("Run this project with 'dotnet test'.");
    Environment.Exit(2);
    return;
}

await UnfinishedStartTests.RunApplicationAsync(Enum.Parse<UnfinishedStartTests.Ending>(ending), directory);
