using RaftAkka.Persistence.Server;
using RaftAkka.Tool;

return await NodeProgram.RunAsync(JournalProgram.Name, args, JournalProgram.Make);
