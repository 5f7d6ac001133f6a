using System.Net.Sockets;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.OtherSystems.Comparison;

/// <summary>The full load on every compared system. One thread serves all connections, without a driver or an HTTP client, because the
/// measured system needs the same processors.</summary>
internal static class LightClient
{
    /// <summary>The text of each row and post. It needs no escapes in SQL and JSON.</summary>
    public const string Body = "A short reply of one or two sentences, as most replies are. It mentions nobody and has no link.";

    /// <summary>The time for the last answers. 60 s.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan LongestSelect = TimeSpan.FromMilliseconds(200);

    /// <summary>Each client sends one write after the other.</summary>
    /// <param name="connect">Opens the connection of the client with this number, from 0.</param>
    /// <exception cref="MeasurementException">No write was accepted.</exception>
    /// <exception cref="SocketException">A node refused a connection.</exception>
    public static Task<ClientLog> RunAsync(Func<int, WriteConnection> connect, int clients, int seconds, CancellationToken cancel) =>
        Task.Factory.StartNew(() => Run(connect, clients, seconds, cancel), cancel, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static ClientLog Run(Func<int, WriteConnection> connect, int clients, int seconds, CancellationToken cancel)
    {
        var open = new Dictionary<Socket, (int Client, WriteConnection Connection)>();
        try
        {
            for (var client = 0; client < clients; client++)
                Open(client);
            var (writes, ready, unanswered) = (new List<ClientWrite>(), new List<Socket>(), 0);
            var (began, used) = (Clock.Now, Environment.CpuUsage.TotalTime);
            var end = Clock.After(began, TimeSpan.FromSeconds(seconds));
            foreach (var (_, connection) in open.Values)
                connection.Send();
            while (open.Count > 0 && Clock.Now < Clock.After(end, Grace))
            {
                cancel.ThrowIfCancellationRequested();
                ready.Clear();
                ready.AddRange(open.Keys);
                Socket.Select(ready, null, null, LongestSelect);
                ready.ForEach(Serve);
            }
            var log = new ClientLog(writes, unanswered + open.Count, (Environment.CpuUsage.TotalTime - used).TotalSeconds);
            return log.Accepted.Any() ? log : throw new MeasurementException($"None of {log.NotAccepted} writes was accepted.");

            void Serve(Socket socket)
            {
                var (client, connection) = open[socket];
                try
                {
                    if (!connection.Receive(out var id))
                        return;
                    writes.Add(new(Clock.Milliseconds(began, connection.SentAt) / 1000, Clock.Milliseconds(began, Clock.Now) / 1000, id));
                    if (Clock.Now < end)
                        connection.Send();
                    else
                        Close(socket);
                }
                catch (SocketException)
                {
                    unanswered++;
                    Close(socket);
                    if (Clock.Now < end)
                        Open(client).Send();
                }
            }
        }
        finally
        {
            open.Keys.ToList().ForEach(Close);
        }

        WriteConnection Open(int client)
        {
            var connection = connect(client);
            open.Add(connection.Socket, (client, connection));
            return connection;
        }

        void Close(Socket socket)
        {
            open[socket].Connection.Dispose();
            open.Remove(socket);
        }
    }
}
