using System.Collections.Concurrent;
using Akka.Serialization;
using RaftAkka.Cluster.ValueChecks;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// Warns of a command whose ignored member is set. A route often fills in such a member, and it then reaches
/// only an entity on the same instance. Thread-safe.
/// </summary>
internal sealed class IgnoredMemberWarning(Serialization serialization, EntityWarnings warnings)
{
    // False for a type without such members, and after its warning.
    private readonly ConcurrentDictionary<Type, bool> _needsCheck = new();

    public void Check(object command)
    {
        var type = command.GetType();
        try
        {
            if (!_needsCheck.GetOrAdd(type, IgnoredMembers.HasIgnoredParts)
                || IgnoredMembers.FindLost(command, serialization) is not { } lost)
                return;

            warnings.OfLeftOut(type, $"{lost.DeclaringType!.Display()}.{lost.Name}");
            _needsCheck[type] = false;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            _needsCheck[type] = false;   // A getter that throws must not fail a request for a warning.
        }
    }
}
