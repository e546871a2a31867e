using System.Linq.Expressions;
using Microsoft.EntityFrameworkCore.Query;

namespace RaftAkka.Views.Translating;

/// <summary>
/// Runs <see cref="QueryRewriter"/> after EF Core's own preprocessing. An interceptor would come too early to
/// see the model's query filters.
/// </summary>
internal sealed class RewritingPreprocessors(
    QueryTranslationPreprocessorDependencies core,
    RelationalQueryTranslationPreprocessorDependencies relational)
    : IQueryTranslationPreprocessorFactory
{
    public QueryTranslationPreprocessor Create(QueryCompilationContext queryCompilationContext) =>
        new Preprocessor(core, relational, queryCompilationContext);

    private sealed class Preprocessor(
        QueryTranslationPreprocessorDependencies core,
        RelationalQueryTranslationPreprocessorDependencies relational, QueryCompilationContext context)
        : RelationalQueryTranslationPreprocessor(core, relational, context)
    {
        public override Expression Process(Expression query) =>
            new QueryRewriter().Visit(base.Process(query));
    }
}
