using RaftAkka.Persistence.Tests.Engines;

// The tests start this program as their child processes.
switch (args)
{
    case ["engine", var ending, var directory]:
        return EngineProcess.Run(ending, directory);
    default:
        Console.Error.WriteLine("Run this project with 'dotnet test'.");
        return 2;
}
