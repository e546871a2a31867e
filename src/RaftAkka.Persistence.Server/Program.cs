using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Storage;
using RaftAkka.Tool;
using RaftAkka.Tool.Node;

return await NodeProgram.RunAsync(
    "raftakka-journal",
    "Runs a server of a journal for Akka.Persistence. Administer its cluster with raftakka.",
    new NodeMachine(() => new JournalMachine(), JournalDefaults.Raft) { OnStarting = EmbeddedAddress.Watch },
    args);
