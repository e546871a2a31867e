using RaftAkka.Protocol;
using RaftAkka.TestKit.Checks;

namespace RaftAkka.TestKit.Users;

/// <summary>Named conditions on the state of a machine.</summary>
internal sealed class StatePromises
{
    private readonly List<(string Name, Func<IStateMachine, bool> Holds)> _promises = [];

    public void Add(string name, Func<IStateMachine, bool> holds) => _promises.Add((name, holds));

    /// <summary>Reports the first promise that is false or throws.</summary>
    public void Check(IStateMachine machine, Violations violations, Func<string> where)
    {
        foreach (var (name, holds) in _promises.TakeWhile(_ => !violations.Any))
        {
            try
            {
                violations.Require(holds(machine), name, $"false {where()}");
            }
            catch (Exception e)
            {
                violations.Report(name, $"throws {where()}: {e}");
            }
        }
    }
}
