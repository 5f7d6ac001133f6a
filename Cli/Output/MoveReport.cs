using System.Text.Json;
using System.Text.Json.Nodes;
using Connect.Importers.Forums;
using Connect.Importers.Moving;
using Connect.Importers.Moving.Newer;
using Connect.Importers.Transfer;
using Connect.Node.Moving;

namespace Connect.Cli.Output;

/// <summary>The result of the import of a forum, or of its dry run, for people and for programs. Texts from the dump are made
/// harmless here.</summary>
internal sealed class MoveReport(IOldForum forum, MoveOptions options, ForumMove move)
{
    /// <summary>The number of printed items of a list that can be long. <c>--json</c> has more.</summary>
    private const int Printed = 20;

    /// <summary>The address of the board.</summary>
    public string Board { get; init; } = "";

    private bool IsClosed => Tally.ClosedChannels.Count > 0;

    private string OpeningPage => Board.TrimEnd('/') + ForumChange.OpeningPage;

    private MoveTally Tally => move.Tally;

    private ImportReport Report => move.Report;

    public void Write(TextWriter output)
    {
        var terminal = Terminal.Of(output);
        output.WriteLine(terminal.Bold(OldText.Printable(forum.Description)));
        if (!move.IsStopped)
        {
            Table(["channel", "title", "topics", IsClosed ? "readers after opening" : "readers"], Tally.Channels.Select(CellsOf));
            Table(["staff", "was", "here", "why"], Tally.Staff.Select(s => new[] { s.Name, s.OldRole, s.Role, s.Why ?? "" }));
            List(
                "Renamed:",
                Tally.Renamed.Select(r => $"{NameOf(r.Kind)}: \"{r.Old}\" is \"{r.New}\" ({r.Why})"),
                Tally.Renamed.Count,
                Printed
            );
            List("Notes:", Tally.Notes, Tally.Noted, options.IsDryRun ? ImportReport.MaxRemarks : Printed);
            Table(
                ["", "read", options.IsDryRun ? "to import" : "imported", "left out", "why"],
                Enum.GetValues<OldKind>().SelectMany(RowsOf)
            );
            if (Tally.MissingFiles.Count > 0)
                Paragraphs([$"The files that were not found include: {OldText.Printable(string.Join("; ", Tally.MissingFiles))}."]);
            if (Tally.OtherEndings.Count > 0)
                Paragraphs([
                    $"Posts only name their files with these endings: {OldText.Printable(string.Join(", ", Tally.OtherEndings))}. "
                        + "To get them, allow the endings at /admin/files, and import the dump again.",
                ]);
            var leftovers = new LeftoverReport(Tally);
            Table(["not imported", "rows", "tables"], leftovers.LossRows);
            Paragraphs(leftovers.AfterLosses);
            Table(["unconverted markup", "posts", "example"], leftovers.MarkupRows);
            Paragraphs(leftovers.AfterMarkup);
        }
        Table(
            ["since the last import", "number", "result"],
            (move.Changes ?? []).Select(c =>
                new[]
                {
                    c.What,
                    $"{c.Count:N0}",
                    c.WhyNot is { } why ? $"not applied: {why}"
                    : options.IsDryRun ? "will be applied"
                    : "applied",
                }
            )
        );
        if (move.Changes is [])
            output.WriteLine("\nNothing has changed since the last import.");
        List("Refused by the board:", Report.BadOnes.Select(remark => remark.Why), Report.Bad, Printed);
        output.WriteLine();
        foreach (var warning in Tally.Warnings)
            WrappedText.Write(output, terminal.Warn(OldText.Printable(warning)));
        if (Report.Pending > 0)
            output.WriteLine($"{Report.Pending:N0} batches had no copy on another node yet when they were saved.");
        foreach (var change in Tally.Entry)
            WrappedText.Write(output, change);
        if (!options.IsDryRun && !move.IsStopped)
            WrappedText.Write(output, $"After the last import, tell the people at {Board.TrimEnd('/')}{ForumChange.AnnouncingPage}");
        WrappedText.Write(output, Result());
        if (IsClosed && !move.IsStopped)
            WrappedText.Write(
                output,
                $"\nOnly moderators can read the new channels ({Tally.ClosedChannels.Count:N0}) after the import, because no dump shows "
                    + $"all that kept readers out. Look at them, and then open them all at {OpeningPage} or repeat the import with --open."
            );

        void Table(string[] headings, IEnumerable<string[]> rows)
        {
            var (table, count) = (new TextTable(headings), 0);
            foreach (var row in rows)
            {
                table.Add([.. row.Select(OldText.Printable)]);
                count++;
            }
            if (count == 0)
                return;
            output.WriteLine();
            table.Write(output, terminal);
        }

        void Paragraphs(IEnumerable<string> texts)
        {
            foreach (var text in texts)
                WrappedText.Write(output, $"\n{text}");
        }

        void List(string heading, IEnumerable<string> lines, long count, int max)
        {
            if (count == 0)
                return;
            output.WriteLine();
            output.WriteLine(heading);
            foreach (var line in lines.Take(max))
                WrappedText.Write(output, $"  {OldText.Printable(line)}");
            if (count > max)
                output.WriteLine($"  and {count - max:N0} more; --json lists up to {ImportReport.MaxRemarks:N0} of them");
        }
    }

    public JsonObject Json() =>
        new()
        {
            ["dryRun"] = options.IsDryRun,
            ["program"] = forum.Program,
            ["forum"] = OldText.Printable(forum.Description),
            ["closed"] = IsClosed,
            ["openAt"] = IsClosed ? OpeningPage : null,
            ["entry"] = Array(Tally.Entry),
            ["stopped"] = move.IsStopped,
            ["channels"] = Array(Tally.Channels.Select(JsonOf)),
            ["staff"] = Array(Tally.Staff.Select(s => Texts(("name", s.Name), ("oldRole", s.OldRole), ("role", s.Role), ("why", s.Why)))),
            ["renamed"] = Array(
                Tally
                    .Renamed.Take(ImportReport.MaxRemarks)
                    .Select(r => Texts(("kind", NameOf(r.Kind)), ("old", r.Old), ("new", r.New), ("why", r.Why)))
            ),
            ["counts"] = new JsonObject(
                Enum.GetValues<OldKind>().Select(kind => KeyValuePair.Create(NameOf(kind), (JsonNode?)JsonOf(kind)))
            ),
            ["tables"] = Array(Tally.Tables.Select(JsonOf)),
            ["partsOfTables"] = Array(Tally.Losses.Select(JsonOf)),
            ["markup"] = Array(Tally.Markup.All.Select(JsonOf)),
            ["changes"] = move.Changes is { } changes ? Array(changes.Select(JsonOf)) : null,
            ["warnings"] = Array(Tally.Warnings),
            ["noted"] = Tally.Noted,
            ["notes"] = Array(Tally.Notes),
            ["convertedPictures"] = Tally.ConvertedPictures,
            ["written"] = Report.Written,
            ["known"] = Report.Known,
            ["pending"] = Report.Pending,
            ["bad"] = Report.Bad,
            ["badOnes"] = Array(Report.BadOnes.Select(remark => Texts(("why", remark.Why)))),
        };

    private static string NameOf(OldKind kind) =>
        kind == OldKind.Person ? "people" : $"{JsonNamingPolicy.KebabCaseLower.ConvertName(kind.ToString())}s";

    private static JsonArray Array(IEnumerable<JsonObject> items) => [.. items];

    private static JsonArray Array(IEnumerable<string> texts) => [.. texts.Select(text => (JsonNode)OldText.Printable(text))];

    private static JsonObject Texts(params (string Name, string? Text)[] fields) =>
        new(fields.Select(f => KeyValuePair.Create(f.Name, f.Text is null ? null : (JsonNode?)OldText.Printable(f.Text))));

    private static string[] CellsOf(ChannelLine channel)
    {
        List<string> named = [.. channel.Groups.Select(g => $"group {g.Name} ({g.Members:N0})"), .. channel.People];
        var more = named.Count > Printed ? $" and {named.Count - Printed:N0} more" : "";
        var readers = named.Count == 0 ? channel.Audience : $"moderators, {string.Join(", ", named.Take(Printed))}{more}";
        return
        [
            channel.Parent is null ? channel.Slug : $"{channel.Parent} > {channel.Slug}",
            OldText.Line(channel.Title, 40),
            $"{channel.Topics:N0}",
            readers,
        ];
    }

    private static JsonObject JsonOf(ChangeCount change) =>
        new()
        {
            ["what"] = change.What,
            ["count"] = change.Count,
            ["whyNot"] = change.WhyNot,
        };

    private static JsonObject JsonOf(OldTable table) =>
        new()
        {
            ["table"] = OldText.Printable(table.Name),
            ["rows"] = table.Rows,
            ["use"] = JsonNamingPolicy.CamelCase.ConvertName(table.Use.ToString()),
            ["lost"] = table.Lost,
        };

    private static JsonObject JsonOf(OldLoss loss) =>
        new()
        {
            ["table"] = loss.Table,
            ["rows"] = loss.Rows,
            ["lost"] = loss.Lost,
        };

    private static JsonObject JsonOf(MarkupLine line)
    {
        var json = Texts(("kind", line.Kind), ("example", line.Example), ("post", line.Post));
        json["count"] = line.Posts;
        return json;
    }

    private JsonObject JsonOf(ChannelLine channel)
    {
        var json = Texts(("key", channel.Key), ("slug", channel.Slug), ("title", channel.Title), ("parent", channel.Parent));
        (json["topics"], json["audience"]) = (channel.Topics, Tally.ClosedChannels.Contains(channel.Key) ? "moderators" : channel.Audience);
        (json["oldAudience"], json["people"]) = (channel.Audience, Array(channel.People));
        json["groups"] = Array(
            channel.Groups.Select(g => new JsonObject { ["name"] = OldText.Printable(g.Name), ["members"] = g.Members })
        );
        return json;
    }

    private JsonObject JsonOf(OldKind kind) =>
        new()
        {
            ["read"] = Tally.Read(kind),
            ["imported"] = Tally.Imported(kind),
            ["leftOut"] = Tally.Read(kind) - Tally.Imported(kind),
            ["reasons"] = Array(
                Tally.LeftOut(kind).Select(r => new JsonObject { ["why"] = OldText.Printable(r.Why), ["count"] = r.Count })
            ),
        };

    /// <summary>Each further reason has a row of its own.</summary>
    private IEnumerable<string[]> RowsOf(OldKind kind)
    {
        var reasons = Tally.LeftOut(kind).ConvertAll(r => $"{r.Count:N0} {r.Why}");
        var (read, imported) = (Tally.Read(kind), Tally.Imported(kind));
        yield return [NameOf(kind), $"{read:N0}", $"{imported:N0}", $"{read - imported:N0}", reasons.FirstOrDefault("")];
        foreach (var reason in reasons.Skip(1))
            yield return ["", "", "", "", reason];
    }

    private string Result()
    {
        if (options.IsDryRun)
            return "Nothing was imported (dry run).";
        if (move.IsStopped)
            return "The import stopped before the content, because the board refused accounts or rights that protect it. "
                + "Remove the cause, and run the same command again.";
        return $"Imported {Report.Written:N0} objects; {Report.Known:N0} already existed."
            + (Report.Bad > 0 ? $" The board refused {Report.Bad:N0}, which the table counts as imported." : "");
    }
}
