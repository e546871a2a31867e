using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Views;

namespace RaftAkka.Compatibility;

/// <summary>Sends the journal's commands of feature level 2, and keeps a view of the events.</summary>
internal static class Library
{
    public const string ViewName = "loans";
    public const string Rows = "rows of the view";

    private static readonly DateTimeOffset Future = new(2070, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static async Task PlayAsync(LoopbackCluster cluster, string round)
    {
        await using var application = new JournalApplication(cluster);
        await StartViewAsync(application, cluster);

        // The journal keeps this deleted event for the view.
        var first = await application.WriteAsync("reader-anna", [new Tagged($"{round} atlas", [Shop.Order])]);
        await application.WriteAsync("reader-anna", [$"{round} größe"]);
        await application.AskAsync<DeleteMessagesSuccess>("reader-anna", new Account.Drop(first));
        await application.WriteAsync("reader-erased", [$"{round} diary"]);
        await RaftViews.Get(application.System).WaitForEndAsync(ViewName, JournalApplication.WaitMax);
        await application.EraseAsync("reader-erased");

        application.Reminders.Register(Shop.Mailer.Name, application.System.DeadLetters);
        await application.Reminders.ScheduleUnlessExistsAsync(Shop.Mailer, "only the first", round, Future);
        await application.WriteAsync("reader-ben", [new Tagged($"{round} novel", [Shop.Order])]);
        application.Projections.Start("overdue", Remind, new ProjectionOptions { Tag = Shop.Order });
        await application.Projections.WaitForEndAsync("overdue", JournalApplication.WaitMax);
    }

    /// <summary>Opens the view's folder beside the servers, or builds it.</summary>
    public static async Task<ClientView> ReadAsync(LoopbackCluster cluster)
    {
        var view = await ShopView.ReadAsync(cluster);
        await using var application = new JournalApplication(cluster);
        await using var loans = (await StartViewAsync(application, cluster)).CreateDbContext();
        view[Rows] = await loans.All.OrderBy(loan => loan.Offset)
            .Select(loan => $"{loan.Offset}: {loan.Reader} has {loan.Title}").ToListAsync();
        return view;
    }

    private static Task Remind(EventEnvelope envelope, ProjectionContext context)
    {
        context.ChangeReminder(ReminderChange.Schedule(Shop.Mailer, $"{envelope.Event}", "due", Future));
        return Task.CompletedTask;
    }

    private static async Task<IDbContextFactory<Loans>> StartViewAsync(
        JournalApplication application, LoopbackCluster cluster)
    {
        var views = RaftViews.Get(application.System);
        var contexts = views.Start<Loans, LoanRows>(
            ViewName, cluster.DirectoryOf(FixtureWriter.ViewsName), new() { IdPrefixes = ["reader-"] });
        await views.WaitForEndAsync(ViewName, JournalApplication.WaitMax);
        return contexts;
    }

    [PrimaryKey(nameof(Reader), nameof(Offset))]
    public sealed record Loan(string Reader, long Offset, string Title);

    public sealed class Loans(DbContextOptions<Loans> options) : DbContext(options)
    {
        public DbSet<Loan> All => Set<Loan>();
    }

    public sealed class LoanRows : IErasingViewHandler<Loans>
    {
        public Task HandleAsync(EventEnvelope envelope, Loans rows, CancellationToken cancellationToken)
        {
            var offset = ((Sequence)envelope.Offset).Value;
            rows.Add(new Loan(envelope.PersistenceId, offset, Account.Text(envelope.Event)));
            return Task.CompletedTask;
        }

        public Task EraseAsync(string persistenceId, Loans rows, CancellationToken cancellationToken) =>
            rows.All.Where(loan => loan.Reader == persistenceId).ExecuteDeleteAsync(cancellationToken);
    }
}
