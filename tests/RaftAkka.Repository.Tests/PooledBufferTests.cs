namespace RaftAkka.Repository.Tests;

/// <summary>Tests only notice the use of a returned buffer if <c>BufferPool</c> has poisoned it.</summary>
public sealed class PooledBufferTests
{
    [Fact]
    public void Only_BufferPool_uses_the_pool_of_arrays()
    {
        var users = Checkout.Files(Checkout.PathOf("src"), ".cs")
            .Where(file => File.ReadAllText(file).Contains("ArrayPool<", StringComparison.Ordinal));

        Assert.Equal(["BufferPool.cs"], users.Select(Path.GetFileName));
    }
}
