namespace RaftAkka.Protocol;

/// <summary>
/// An <see cref="IStateMachine"/> that is told when its cluster was restored or recovered. Clients may then
/// remember numbers, such as ids or tokens, that the state has forgotten and must not give out again.
/// </summary>
/// <remarks>
/// Before any new command, <see cref="IStateMachine.Apply"/> gets one with a
/// <see cref="CommittedCommand.LossTime"/>, whose body and result mean nothing. A crash can cause a second
/// one. The machines of all servers must expect it.
/// </remarks>
public interface ILossAware;
