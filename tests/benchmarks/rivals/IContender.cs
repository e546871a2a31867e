namespace Rivals;

/// <summary>One way to store counters. <c>--Contender name</c> chooses the class <c>OnName</c>.</summary>
internal interface IContender
{
    /// <summary>Alternative settings. The benchmark tries each, and measures with the fastest.</summary>
    IReadOnlyList<string> Tunings => [];

    void AddTo(WebApplicationBuilder builder);

    /// <summary>Runs once, after the host has started, and before the instance is ready.</summary>
    Task StartAsync(IServiceProvider services);

    /// <summary>Switches to one of <see cref="Tunings"/>, while no request is open.</summary>
    void Tune(string tuning) => throw new NotSupportedException("This contender has no tunings.");

    /// <summary>Adds 1, once for each key, and returns the total when two of three disks have that.</summary>
    Task<int> AddAsync(string id, string key);

    /// <summary>Returns a total that includes each acknowledged addition.</summary>
    Task<int> ReadAsync(string id);
}
