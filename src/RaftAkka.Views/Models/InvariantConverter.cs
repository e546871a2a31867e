using System.Linq.Expressions;
using Microsoft.EntityFrameworkCore.Storage.ValueConversion;
using RaftAkka.Typed;

namespace RaftAkka.Views.Models;

/// <summary>
/// A wrapper around one of the application's converters. The model's facts describe the inner converter.
/// </summary>
internal interface IWrapsConverter
{
    ValueConverter Inner { get; }
}

/// <summary>
/// Runs a converter in the invariant culture. A query calls it under the culture of its request, and must
/// read the text that it has written for the handler.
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
