using System.Linq.Expressions;
using RaftAkka.Typed.Code;

namespace RaftAkka.Cluster.Tests.Catalog;

/// <summary>How the catalog tells the functions of projections apart.</summary>
public sealed class FunctionNameTests
{
    [Fact]
    public void A_lambda_is_known_by_its_code_and_not_by_its_place()
    {
        Func<string, Task>[] lambdas =
        [
            async id => await Task.FromResult($"mail to {id}"),
            async id => await Task.FromResult($"bill to {id}"),
            async id => await Task.FromResult($"mail to {id}"),
        ];

        var names = Array.ConvertAll(lambdas, FunctionName.Of);

        Assert.NotEqual(names[0], names[1]);
        Assert.Equal(names[0], names[2]);
    }

    [Fact]
    public void Type_arguments_and_inner_lambdas_tell_functions_apart()
    {
        Func<Task>[] functions =
        [
            ForwardAsync<int>, ForwardAsync<long>, LambdaOf<int>(), LambdaOf<long>(),
            () => Task.Run(() => "mail"), () => Task.Run(() => "bill"),
        ];

        var names = Array.ConvertAll(functions, FunctionName.Of);

        Assert.All(names, Assert.NotNull);
        Assert.Distinct(names);
    }

    [Fact]
    public void A_wrapper_and_a_function_without_readable_code_have_no_name()
    {
        Expression<Func<Task>> expression = () => Task.CompletedTask;
        var lambda = () => Task.CompletedTask;

        Assert.Null(FunctionName.Of(expression.Compile()));
        Assert.Null(FunctionName.Of(new Func<Task>(lambda.Invoke)));
        Assert.Null(FunctionName.Of(async () => await lambda()));
    }

    private static async Task ForwardAsync<T>() => await Task.FromResult(typeof(T));

    private static Func<Task> LambdaOf<T>() => async () => await Task.FromResult(typeof(T));
}
