namespace RaftAkka.Mutation;

/// <summary>The arguments or the list of reasons do not say which mutants to judge.</summary>
internal sealed class BadChoiceException(string message) : Exception(message);
