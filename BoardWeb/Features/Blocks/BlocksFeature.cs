namespace Connect.BoardWeb.Features.Blocks;

/// <summary>Blocking other people (docs/attention.md).</summary>
internal sealed class BlocksFeature : Feature
{
    public override void AddServices(IServiceCollection services) { }
}
