using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.EntityFrameworkCore.Migrations.Operations;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Models;

/// <summary>What <c>EnsureCreated</c> runs for a model, with the indexes apart from the rest.</summary>
internal sealed class ModelSchema
{
    public ModelSchema(DbContext context, IModel model)
    {
        var generator = context.GetService<IMigrationsSqlGenerator>();
        var operations =
            context.GetService<IMigrationsModelDiffer>().GetDifferences(null, model.GetRelationalModel());
        Tables = [.. operations.OfType<CreateTableOperation>()];
        foreach (var column in Tables.SelectMany(table => table.Columns)) column.DefaultValue = null;
        var structure = operations.Where(one => one is not (CreateIndexOperation or InsertDataOperation));
        Statements = [.. SqlOf([.. structure])];
        Indexes =
        [
            .. operations.OfType<CreateIndexOperation>()
                .Select(index => new ViewIndex(index.Name, SqlOf([index]).Single())),
        ];

        IEnumerable<string> SqlOf(IReadOnlyList<MigrationOperation> some) =>
            generator.Generate(some, model).Select(command => command.CommandText);
    }

    public IReadOnlyList<CreateTableOperation> Tables { get; }

    /// <summary>The tables, without the seed data and defaults that <see cref="GivenValues"/> has.</summary>
    public IReadOnlyList<string> Statements { get; }

    public IReadOnlyList<ViewIndex> Indexes { get; }
}
