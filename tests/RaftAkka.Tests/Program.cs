using RaftAkka.Tests.Typed;

// The other process of ComposedTypeTests.
ComposedTypeTests.ReadAll(Console.In, Console.Out);
