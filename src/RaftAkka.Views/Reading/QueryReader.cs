using System.Collections;
using System.Data;
using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Data.Sqlite;

namespace RaftAkka.Views.Reading;

/// <summary>
/// Reads each row of a query under its <see cref="StatementWatch"/>, whichever library consumes the rows.
/// It wraps SQLite's reader, which has no constructor that a subclass could call.
/// </summary>
[SuppressMessage("Design", "CA1010", Justification = "The interface comes from the base class.")]
internal sealed class QueryReader(SqliteDataReader inner, StatementWatch watch) : DbDataReader
{
    private readonly Func<bool> _read = inner.Read;

    public override int Depth => inner.Depth;

    public override int FieldCount => inner.FieldCount;

    public override bool HasRows => inner.HasRows;

    public override bool IsClosed => inner.IsClosed;

    public override int RecordsAffected => inner.RecordsAffected;

    public override object this[int ordinal] => inner[ordinal];

    public override object this[string name] => inner[name];

    public override bool Read() => watch.Run(_read, isAsync: false);

    public override Task<bool> ReadAsync(CancellationToken cancellationToken) =>
        RunAsync(_read, cancellationToken);

    public override bool NextResult() => watch.Run(inner.NextResult, isAsync: false);

    public override Task<bool> NextResultAsync(CancellationToken cancellationToken) =>
        RunAsync(inner.NextResult, cancellationToken);

    // The base class's Dispose calls this method.
    public override void Close() => inner.Close();

    public override IEnumerator GetEnumerator() => new DbEnumerator(this);

    public override DataTable GetSchemaTable() => inner.GetSchemaTable();

    public override int GetOrdinal(string name) => inner.GetOrdinal(name);

    public override int GetValues(object[] values) => inner.GetValues(values);

    public override bool IsDBNull(int ordinal) => inner.IsDBNull(ordinal);

    public override T GetFieldValue<T>(int ordinal) => inner.GetFieldValue<T>(ordinal);

    public override bool GetBoolean(int ordinal) => inner.GetBoolean(ordinal);

    public override byte GetByte(int ordinal) => inner.GetByte(ordinal);

    public override char GetChar(int ordinal) => inner.GetChar(ordinal);

    public override DateTime GetDateTime(int ordinal) => inner.GetDateTime(ordinal);

    public override decimal GetDecimal(int ordinal) => inner.GetDecimal(ordinal);

    public override double GetDouble(int ordinal) => inner.GetDouble(ordinal);

    public override float GetFloat(int ordinal) => inner.GetFloat(ordinal);

    public override Guid GetGuid(int ordinal) => inner.GetGuid(ordinal);

    public override short GetInt16(int ordinal) => inner.GetInt16(ordinal);

    public override int GetInt32(int ordinal) => inner.GetInt32(ordinal);

    public override long GetInt64(int ordinal) => inner.GetInt64(ordinal);

    public override string GetString(int ordinal) => inner.GetString(ordinal);

    public override object GetValue(int ordinal) => inner.GetValue(ordinal);

    public override string GetName(int ordinal) => inner.GetName(ordinal);

    public override string GetDataTypeName(int ordinal) => inner.GetDataTypeName(ordinal);

    public override Type GetFieldType(int ordinal) => inner.GetFieldType(ordinal);

    public override Stream GetStream(int ordinal) => inner.GetStream(ordinal);

    public override TextReader GetTextReader(int ordinal) => inner.GetTextReader(ordinal);

    public override long GetBytes(
        int ordinal, long dataOffset, byte[]? buffer, int bufferOffset, int length) =>
        inner.GetBytes(ordinal, dataOffset, buffer, bufferOffset, length);

    public override long GetChars(
        int ordinal, long dataOffset, char[]? buffer, int bufferOffset, int length) =>
        inner.GetChars(ordinal, dataOffset, buffer, bufferOffset, length);

    private async Task<bool> RunAsync(Func<bool> step, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        if (token.CanBeCanceled) watch.Token = token;
        if (watch.NeedsPermit) await watch.WaitForPermitAsync(token).ConfigureAwait(false);
        return watch.Run(step, isAsync: true);
    }
}
