using System.Linq.Expressions;
using Microsoft.EntityFrameworkCore.Storage.ValueConversion;
using RaftAkka.Typed;

namespace RaftAkka.Views.Models;

/// <summary>
/// Wraps one of the application's converters. <c>ModelFacts</c> describes the inner converter, not the
/// wrapper.
/// </summary>
internal interface IWrapsConverter
{
    ValueConverter Inner { get; }
}

/// <summary>
/// Runs a converter in the invariant culture. A query runs in its request's culture, but must be able to
/// parse the text that the converter wrote for the handler.
/// </summary>
internal sealed class InvariantConverter<TModel, TProvider>(ValueConverter inner)
    : ValueConverter<TModel, TProvider>(
        Wrap<TModel, TProvider>(inner.ConvertToProviderExpression),
        Wrap<TProvider, TModel>(inner.ConvertFromProviderExpression),
        inner.MappingHints), IWrapsConverter
{
    public ValueConverter Inner => inner;

    public override bool ConvertsNulls => inner.ConvertsNulls;

    private static Expression<Func<TFrom, TTo>> Wrap<TFrom, TTo>(LambdaExpression code)
    {
        var convert = Expression.Lambda<Func<TFrom, TTo>>(code.Body, code.Parameters).Compile();
        return value => Call(convert, value);
    }

    private static TTo Call<TFrom, TTo>(Func<TFrom, TTo> convert, TFrom value)
    {
        using var culture = InvariantScope.Enter();
        return convert(value);
    }
}
