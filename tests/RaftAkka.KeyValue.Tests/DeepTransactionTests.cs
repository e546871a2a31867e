namespace RaftAkka.KeyValue.Tests;

public sealed class DeepTransactionTests
{
    [Theory]
    [InlineData(KeyValueLimits.OperationsMax, false)]
    [InlineData(KeyValueLimits.OperationsMax + 1, true)]
    [InlineData(100_000, true)]
    public void Nesting_beyond_the_limit_is_refused(int depth, bool isRefused)
    {
        var nested = Enumerable.Range(0, depth)
            .Aggregate(new Transaction(), (inner, _) => new Transaction { Then = [Operation.Run(inner)] });

        Assert.Equal(isRefused, TransactionRules.Check(nested) == ReplyStatus.TooManyOperations);
    }
}
