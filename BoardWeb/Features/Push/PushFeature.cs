namespace Connect.BoardWeb.Features.Push;

/// <summary>Web push for the installed app (docs/push.md).</summary>
internal sealed class PushFeature : Feature
{
    public override void AddServices(IServiceCollection services) { }
}
