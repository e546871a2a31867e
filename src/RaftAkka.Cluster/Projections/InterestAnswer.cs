using RaftAkka.Persistence.Handling;

namespace RaftAkka.Cluster.Projections;

/// <summary>What an instance says about one projection and one class of events.</summary>
internal abstract record InterestAnswer
{
    /// <summary>It has started the projection, so the answer never changes.</summary>
    public sealed record Running(TypeInterest Interest, string[] Listed) : InterestAnswer;

    /// <summary>It has the class, and its host is starting, so it may yet start the projection.</summary>
    public sealed record Starting : InterestAnswer;

    /// <summary>It has not started the projection, and gives no reason to wait for that.</summary>
    public sealed record NotRunning : InterestAnswer;
}
