using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.JournalTesting;
using RaftAkka.Testing;
using RaftAkka.Views;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>One copy of an application with the view <c>sums</c>.</summary>
/// <param name="journal">The keys of the journal's section.</param>
/// <param name="directory">The directory of its views.</param>
/// <param name="more">Other settings.</param>
internal sealed class LedgerCopy(string journal, string directory, string more = "") : IAsyncDisposable
{
    public const string Name = "sums";

    private Func<SumBook> _open = () => throw new InvalidOperationException("The view is not started.");

    public DiaryApplication Application { get; } = DiaryApplication.Start(journal, more);

    public Bookkeeping Handler => Bookkeeping.Of(Application.System);

    public RaftViews Views => RaftViews.Get(Application.System);

    public RaftPersistence Journal => RaftPersistence.Get(Application.System);

    public HealthStatus Health => Views.CheckHealth(Name).Status;

    public string[] Files => Directory.GetFiles(Path.Combine(directory, $"view-{Name}"), "*.db");

    /// <summary>Waits long for queries and batches, and briefly after failures.</summary>
    public static ViewOptions Options => new()
    {
        QueryTimeout = Patience.Limit,
        BatchTimeMax = Patience.Limit,
        MinBackoff = TimeSpan.FromMilliseconds(5),
        MaxBackoff = TimeSpan.FromMilliseconds(50),
    };

    public LedgerCopy Start(ViewOptions? options = null) => Start<SumBook, Bookkeeper>(options);

    public LedgerCopy Start<TLedger, THandler>(ViewOptions? options = null)
        where TLedger : SumBook
        where THandler : class, IViewHandler<TLedger>
    {
        _open = Views.Start<TLedger, THandler>(Name, directory, options ?? Options).CreateDbContext;
        return this;
    }

    public SumBook Open() => _open();

    public Task BookAsync(string id, params int[] amounts) =>
        Application.WriteAsync(id, [.. amounts.Select(amount => new Booked(amount))]);

    public async Task<string> ShowAsync()
    {
        await using var ledger = Open();
        return await ledger.ShowAsync();
    }

    public async Task<string> ShowStaleAsync()
    {
        await using var ledger = Open();
        using var stale = ledger.AllowStaleReads();
        return await ledger.ShowAsync();
    }

    public Task FailsWithAsync(string text) => Within.Eventually(
        text, () => Task.FromResult(Views.GetStatus(Name)),
        status => status.Failure?.Contains(text, StringComparison.Ordinal) == true);

    public ValueTask DisposeAsync() => Application.DisposeAsync();
}
