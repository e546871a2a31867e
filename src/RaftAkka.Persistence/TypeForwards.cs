using System.Runtime.CompilerServices;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Rocks;
using RaftAkka.Persistence.Storage;

// Releases up to 0.7.0 had these types in this assembly. MovedTypeTests finds those that need a line here.

// Compiled programs name them.
[assembly: TypeForwardedTo(typeof(JournalMachine))]
[assembly: TypeForwardedTo(typeof(RocksDbEngine))]

// Akka sends an exception to another process with the name of its assembly.
[assembly: TypeForwardedTo(typeof(IdErasedException))]
