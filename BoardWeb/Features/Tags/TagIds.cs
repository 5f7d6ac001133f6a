using Connect.BoardWeb.Integrations.Archive;

namespace Connect.BoardWeb.Features.Tags;

/// <summary>Lets an import name the tags that people follow.</summary>
internal sealed class TagIds : ITagIds
{
    public Guid? IdOf(string name) => TagName.Of(name)?.Id;
}
