using Microsoft.Data.Sqlite;
using RaftAkka.Views.Files;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>The orphans of a build, with keys that only a handler's own SQL creates.</summary>
public sealed class OrphanRowsTests
{
    [Fact]
    public void A_new_parent_gets_no_orphans_and_a_repeated_one_keeps_its_rows()
    {
        using var file = new SqliteConnection("Data Source=:memory:");
        file.Open();
        file.Run("""
            CREATE TABLE Shops (Town, Nr, PRIMARY KEY (Town, Nr));
            CREATE TABLE "Ann's" (Id, Town NOT NULL, Nr NOT NULL, FOREIGN KEY (Town, Nr) REFERENCES shops);
            CREATE TABLE Staff (Id INTEGER PRIMARY KEY, Boss REFERENCES Staff (id));
            CREATE TABLE Unused (Id REFERENCES Missing (Id))
            """);
        new OrphanRows(file).Allow();
        using (var transaction = file.BeginTransaction())
        {
            OrphanRows.Defer(file);
            file.Run("""
                INSERT INTO Shops VALUES ('Oslo', 1);
                INSERT INTO "Ann's" VALUES ('kept', 'Oslo', 1), ('early', 'Oslo', 2), ('lost', 'Oslo', 3);
                INSERT OR IGNORE INTO Shops VALUES ('Oslo', 1), ('Oslo', 2);
                INSERT INTO Staff VALUES (1, 2), (2, 2), (3, 2)
                """);
            OrphanRows.Forgive(file);
            transaction.Commit();
        }

        Assert.Equal([("Ann's", 2L), ("Staff", 1L)], new OrphanRows(file).Remove());
        Assert.Equal("kept", file.Run("SELECT group_concat(Id) FROM \"Ann's\""));
        Assert.Equal("2,3", file.Run("SELECT group_concat(Id) FROM Staff WHERE Boss = 2"));
        Assert.Null(file.Run("SELECT name FROM sqlite_master WHERE name GLOB '__RaftAkka*'"));
    }

    [Theory]
    [InlineData("", "INSERT INTO Staff VALUES (2)", true), InlineData("", "DELETE FROM Shops", true)]
    [InlineData("ON DELETE RESTRICT", "DELETE FROM Shops", true)]
    [InlineData("", "INSERT INTO Shops VALUES (1)", false)]
    [InlineData("", "UPDATE Staff SET Shop = 1", false)]
    public void The_code_of_an_error_tells_a_foreign_key(string rule, string sql, bool isViolation)
    {
        using var file = new SqliteConnection("Data Source=:memory:");
        file.Open();
        file.Run($"""
            CREATE TABLE Shops (Id PRIMARY KEY); CREATE TABLE Staff (Shop REFERENCES Shops {rule});
            CREATE TRIGGER Own AFTER UPDATE ON Staff
                BEGIN SELECT RAISE(ABORT, 'FOREIGN KEY constraint failed'); END;
            INSERT INTO Shops VALUES (1); INSERT INTO Staff VALUES (1)
            """);

        var error = Assert.Throws<SqliteException>(() => file.Run(sql));

        Assert.Equal(isViolation, new OrphanRows(file).IsViolation(error));
    }
}
