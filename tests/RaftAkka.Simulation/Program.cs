using RaftAkka.Simulation.Cli;
using RaftAkka.Testing.Judging;

if (args.Contains(JudgeCommand.Verb)) return JudgeCommand.Run(args, Console.Out, Console.Error);
return SimulateCommand.Run(args, Console.Out, Console.Error);
