using RaftAkka.Persistence.Tests.Engines;
using RaftAkka.Persistence.Tests.Plugins;
using RaftAkka.Persistence.Tests.Views;

// The tests start this program as their child processes.
switch (args)
{
    case ["engine", var ending, var directory]:
        return EngineProcess.Run(ending, directory);
    case ["open-files", var directory]:
        return await FileShortageTests.RunApplicationAsync(directory);
    case ["fingerprint"]:
        Console.WriteLine(ViewModelTests.FingerprintOfAllFeatures());
        return 0;
    case ["burst"]:
        return BlockedThreadsTests.RunBurst(gap: TimeSpan.Zero);
    case ["staggered"]:
        return BlockedThreadsTests.RunBurst(gap: TimeSpan.FromMilliseconds(100));
    case ["few"]:
        return BlockedThreadsTests.RunFew();
    case ["relay"]:
        return BlockedThreadsTests.RunRelays();
    case ["starved", var directory]:
        return BlockedThreadsTests.RunStarved(directory);
    default:
        Console.Error.WriteLine("Run this project with 'dotnet test'.");
        return 2;
}
