using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Connect.LoadTests.Harness;
using Connect.LoadTests.OtherSystems.Peers;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.OtherSystems.Comparison;

/// <summary>Inserts rows like those that a board writes for posts, with the client protocol of MySQL and MariaDB.</summary>
internal sealed class RowConnection : WriteConnection
{
    /// <summary>Long password, connect with database, protocol 4.1, secure connection and authentication plugins.</summary>
    private const int Capabilities = 0x1 | 0x8 | 0x200 | 0x8000 | 0x80000;

    private const byte Utf8mb4 = 45,
        Query = 3,
        Ok = 0;

    /// <summary>A packet begins with its length in three bytes, and its number.</summary>
    private const int HeadBytes = 4;

    private readonly string _values;
    private Guid _id;
    private int _sent;

    /// <summary>MySQL must have seen a login of the account since its start. Otherwise it would ask for the password itself.</summary>
    /// <exception cref="MeasurementException">The server refused the login.</exception>
    public RowConnection(PlainServer server, int node, Guid topic)
        : base(server.Host, server.Port)
    {
        _values = $"{node}, x'{topic:N}', x'{topic:N}', '{LightClient.Body}'";
        using var stream = new NetworkStream(Socket);
        stream.Write(Packet(1, Login(ReadPacket(stream), server)));
        var answer = ReadPacket(stream);
        if (answer is [1, 3]) // the password is in MySQL's cache
            answer = ReadPacket(stream);
        if (answer[0] != Ok)
            throw new MeasurementException($"The server on port {server.Port} refused the login: {Encoding.UTF8.GetString(answer)}");
    }

    protected override byte[] NextRequest()
    {
        Span<byte> key = stackalloc byte[32];
        Random.Shared.NextBytes(key);
        _id = BulkRows.Id(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), ++_sent % 4096, Random.Shared);
        var insert =
            "INSERT INTO post (id, node, topic_id, author_id, body, request_key) "
            + $"VALUES (x'{_id:N}', {_values}, x'{Convert.ToHexString(key)}')";
        return Packet(0, [Query, .. Encoding.ASCII.GetBytes(insert)]);
    }

    protected override bool TryRead(ReadOnlySpan<byte> answer, out Guid? id)
    {
        var isComplete = answer.Length > HeadBytes && answer.Length >= HeadBytes + LengthOf(answer);
        id = isComplete && answer[HeadBytes] == Ok ? _id : null;
        return isComplete;
    }

    /// <param name="greeting">After the version, it has 8 bytes of the nonce at 4, 12 more at 31, and the name of a plugin at 44.</param>
    private static byte[] Login(ReadOnlySpan<byte> greeting, PlainServer server)
    {
        var fields = greeting[(greeting.IndexOf((byte)0) + 1)..];
        var plugin = Encoding.ASCII.GetString(fields[44..]).TrimEnd('\0');
        var proof = Proof(plugin, Encoding.UTF8.GetBytes(server.Account.Password), [.. fields[4..12], .. fields[31..43]]);
        byte[] settings = [.. BitConverter.GetBytes(Capabilities), .. BitConverter.GetBytes(1 << 24), Utf8mb4, .. new byte[23]];
        var (user, rest) = (
            Encoding.UTF8.GetBytes($"{server.Account.User}\0"),
            Encoding.UTF8.GetBytes($"{PlainServer.Schema}\0{plugin}\0")
        );
        return [.. settings, .. user, (byte)proof.Length, .. proof, .. rest];
    }

    [SuppressMessage("Security", "CA5350", Justification = "mysql_native_password is defined with SHA-1.")]
    private static byte[] Proof(string plugin, byte[] password, byte[] nonce)
    {
        var isNative = plugin == "mysql_native_password";
        byte[] Hash(byte[] bytes) => isNative ? SHA1.HashData(bytes) : SHA256.HashData(bytes);
        var stored = Hash(Hash(password));
        var mask = Hash(isNative ? [.. nonce, .. stored] : [.. stored, .. nonce]);
        return [.. Hash(password).Zip(mask, (a, b) => (byte)(a ^ b))];
    }

    private static byte[] Packet(byte number, byte[] payload) => [.. BitConverter.GetBytes(payload.Length | (number << 24)), .. payload];

    private static byte[] ReadPacket(Stream stream)
    {
        var head = new byte[HeadBytes];
        stream.ReadExactly(head);
        var payload = new byte[LengthOf(head)];
        stream.ReadExactly(payload);
        return payload;
    }

    private static int LengthOf(ReadOnlySpan<byte> packet) => BitConverter.ToInt32(packet) & 0xFFFFFF;
}
