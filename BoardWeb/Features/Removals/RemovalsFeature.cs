namespace Connect.BoardWeb.Features.Removals;

/// <summary>Banning somebody and removing all that they wrote (docs/moderation.md).</summary>
internal sealed class RemovalsFeature : Feature
{
    public override void AddServices(IServiceCollection services) { }
}
