using Connect.BoardWeb.Accounts.Screening;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Integrations;
using Connect.BoardWeb.Moderation.Spam;
using Connect.BoardWeb.Pages.Accounts;

namespace Connect.BoardWeb.Pages.Administration;

internal static class SpamServices
{
    public static IServiceCollection AddSpamProtection(this IServiceCollection services) =>
        services
            .AddProjection<BlockList>()
            .AddSingleton<SignUps>()
            .AddSingleton<SpamCheckers>()
            .AddSingleton<SignUpScreening>()
            .AddSingleton<ISignUpPart, ScreenedSignUp>()
            .AddSingleton<Newcomers>()
            .AddSingleton<Prints>()
            .AddSingleton<SampleReader>()
            .AddProjection<RecentSamples>()
            .AddSingleton<SpamReview>()
            .AddSingleton<ReportHolds>()
            .AddSingleton<Waves>()
            .AddSingleton(SignUpWatch.Notice)
            .AddProjection<AkismetCorrections>()
            .AddJobs<ReportHoldWatch>()
            .AddJobs<SignUpWatch>();
}
