using System.Globalization;
using System.Text.RegularExpressions;
using RaftAkka.Campaigns.Deploys;
using RaftAkka.Campaigns.Servers;
using RaftAkka.Testing;

namespace RaftAkka.Campaigns.Messages;

/// <summary>
/// Lets transfers race the erases of their senders and recipients, through a kill. Then a
/// <see cref="PurgeWatch"/> waits for the erased names to leave the disks.
/// </summary>
internal sealed class ErasesPart(MessageCluster cluster)
{
    /// <summary>The leader begins a purge after half that time.</summary>
    public const string Hocon = "akka.raft-cluster.purge-within = 60 s";

    private const string Done = "DoneWithoutAnswer:";
    private const int Release = 3;
    private const int Victim = 2;
    private const int TransfersPerRecipient = 10;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly OwnerNames _erased = new();
    private int _sent;
    private int _retries;

    /// <returns>The violations.</returns>
    public async Task<string[]> RunAsync(int count)
    {
        await JournalCluster.ToolAsync();
        cluster.Part = "savers";
        await cluster.StartAsync(Release, MessageCluster.All);
        var began = DeployClock.Now;
        var sending = Parallel.ForEachAsync(
            Enumerable.Range(0, count).Chunk(TransfersPerRecipient),
            new ParallelOptions { MaxDegreeOfParallelism = 8 }, (some, _) => new(PayAsync(some)));
        await Task.WhenAll(sending, KillAsync(count, sending));
        var seconds = (DeployClock.Now - began).TotalSeconds;
        MessageCluster.Say($"{count:N0} transfers in {seconds:0} s; {_retries} calls have failed");

        var violations = await AuditAsync(count, mayBeParked: true);
        await cluster.RunVerbAsync("messages", "retry", "--all", "--state", "parked");
        return
        [
            .. violations, .. await AuditAsync(count, mayBeParked: false),
            .. await new PurgeWatch(cluster).RunAsync(_erased),
        ];
    }

    private static Task JitterAsync(int millisecondsMax) => Task.Delay(Random.Shared.Next(millisecondsMax));

    private async Task KillAsync(int count, Task sending)
    {
        await AwaitSentAsync(count / 3);
        MessageCluster.Say($"killing copy {Victim} after {_sent:N0} transfers");
        cluster.Kill(Victim);
        await AwaitSentAsync(count / 2);
        await cluster.StartAsync(Release, Victim);

        Task AwaitSentAsync(int wanted) => Within.Eventually(
            $"{wanted} are sent", () => _sent >= wanted || sending.IsCompleted, 5 * Patience);
    }

    // Every other recipient is erased during its transfers. Its last one waits for that, and must be parked.
    private async Task PayAsync(int[] numbers)
    {
        var (to, isErased) = ($"to-{numbers[0]}", numbers[0] / TransfersPerRecipient % 2 == 0);
        await Task.WhenAll(numbers.Select(number => EnrollAsync($"from-{number}", _erased.Add()))
            .Append(EnrollAsync(to, isErased ? _erased.Add() : "somebody")));
        var erasing = isErased ? EraseAsync(to, after: JitterAsync(100)) : Task.CompletedTask;
        await Task.WhenAll(numbers.Select(one =>
            TransferAsync(one, to, after: one == numbers[^1] ? erasing : JitterAsync(50))));
    }

    private async Task TransferAsync(int number, string to, Task after)
    {
        await after;

        // A third of the erases follow the answer, when the credit is surely on its way.
        var paying = RemitAsync();
        await Task.WhenAll(paying, EraseAsync($"from-{number}", number % 3 == 0 ? paying : JitterAsync(10)));
        if (number % 4 == 0) await RemitAsync();
        Interlocked.Increment(ref _sent);

        Task RemitAsync() =>
            RepeatAsync($"savers/from-{number}/remit", new { Number = number, To = to }, "remit");
    }

    private Task EnrollAsync(string id, string owner) =>
        RepeatAsync($"savers/{id}", new { Owner = owner }, "enroll");

    private async Task EraseAsync(string id, Task after)
    {
        await after;
        await RepeatAsync($"savers/{id}/erase", body: null, key: null);
    }

    // As a queue does. Each attempt goes to the next copy.
    private async Task RepeatAsync(string path, object? body, string? key)
    {
        for (var end = DeployClock.Now + Patience; ; Interlocked.Increment(ref _retries))
        {
            try
            {
                await cluster.PostAsync(path, body, key);
                return;
            }
            catch (HttpRequestException e) when (e.Message.Contains(Done, StringComparison.Ordinal))
            {
                return;
            }
            catch (HttpRequestException) when (DeployClock.Now < end)
            {
                await JitterAsync(20);
            }
        }
    }

    private async Task<string[]> AuditAsync(int count, bool mayBeParked)
    {
        var lines = await Within.Eventually(
            "no message is on its way", ListMessagesAsync,
            all => all.All(line => mayBeParked && line.Contains("\tparked\t", StringComparison.Ordinal)),
            Patience);
        var parked = lines.Select(line => Regex.Match(line, @"\$from/saver-from-(\d+)/").Groups[1].Value)
            .Select(number => int.Parse(number, CultureInfo.InvariantCulture)).ToList();
        var arrived = await cluster.GetAsync<int[]>("receipts");
        var found = arrived.Concat(parked).ToHashSet();
        var (lost, repeated) = (count - found.Count, arrived.Length + parked.Count - found.Count);
        MessageCluster.Say(
            $"{arrived.Length:N0} arrived, {parked.Count:N0} parked, {lost} lost, {repeated} repeated");
        string?[] violations =
        [
            lost > 0 ? $"{lost} are lost, such as {Enumerable.Range(0, count).Except(found).First()}" : null,
            repeated > 0 ? $"{repeated} were paid twice" : null,
            mayBeParked && parked is [] ? "no transfer has met an erased recipient" : null,
        ];
        return [.. violations.OfType<string>()];
    }

    private async Task<string[]> ListMessagesAsync() =>
        [.. (await cluster.RunVerbAsync("messages", "list")).Split('\n').Where(line => line.Contains('$'))];
}
