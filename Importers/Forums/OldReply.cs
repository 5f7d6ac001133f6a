using Connect.Importers.Markup;

namespace Connect.Importers.Forums;

/// <summary>A text that the staff could insert into a reply.</summary>
/// <param name="Title">Plain text.</param>
/// <param name="Text">Converts its text to the board's Markdown.</param>
internal sealed record OldReply(string Key, string Title, Func<IOldLinks, string> Text);
