using System.Net;
using System.Xml.Linq;
using Amazon.Runtime;
using Amazon.Runtime.Credentials.Internal;
using Amazon.Runtime.Endpoints;
using Amazon.Runtime.Internal;
using Amazon.Runtime.Internal.Auth;
using Amazon.Runtime.Internal.Transform;
using Endpoint = Amazon.Runtime.Endpoints.Endpoint;

namespace Connect.RingDaemon.LoadBalancing.Elb;

/// <summary>Sends a request of AWS's query protocol through the pipeline of AWSSDK.Core, which signs it. Only this file uses the SDK's
/// <c>Internal</c> namespaces (docs/adr/0043).</summary>
internal sealed class AwsQueryClient(AWSCredentials credentials, Uri endpoint, string region, HttpClient http)
    : AmazonServiceClient(credentials, new Configuration(endpoint, region, http))
{
    private const string Service = "elasticloadbalancing";

    /// <summary>Sends one request, without retries.</summary>
    /// <param name="parameters">All parameters, including <c>Action</c> and <c>Version</c>.</param>
    /// <param name="cancel">Ends the call.</param>
    /// <returns>The root element of the answer.</returns>
    /// <exception cref="AmazonServiceException">The API answered with an error.</exception>
    public async Task<XElement> SendAsync(Dictionary<string, string> parameters, CancellationToken cancel)
    {
        var options = new InvokeOptions { RequestMarshaller = new RequestWriter(parameters), ResponseUnmarshaller = new AnswerReader() };
        return (await InvokeAsync<Answer>(new Request(), options, cancel)).Root!;
    }

    protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
    {
        pipeline.RemoveHandler<EndpointResolver>();
        pipeline.AddHandlerAfter<Marshaller>(new FixedEndpoint());
        pipeline.AddHandlerAfter<Marshaller>(new SignatureVersion4());
    }

    private sealed class Request : AmazonWebServiceRequest;

    private sealed class Answer : AmazonWebServiceResponse
    {
        public XElement? Root { get; init; }
    }

    private sealed class RequestWriter(Dictionary<string, string> parameters) : IMarshaller<IRequest, AmazonWebServiceRequest>
    {
        public IRequest Marshall(AmazonWebServiceRequest input)
        {
            var request = new DefaultRequest(input, Service);
            foreach (var (name, value) in parameters)
                request.Parameters.Add(name, value);
            return request;
        }
    }

    private sealed class AnswerReader : XmlResponseUnmarshaller
    {
        public override AmazonWebServiceResponse Unmarshall(XmlUnmarshallerContext input) =>
            new Answer { Root = XElement.Load(input.Stream) };

        public override AmazonServiceException UnmarshallException(XmlUnmarshallerContext input, Exception inner, HttpStatusCode status)
        {
            var error = XmlErrorResponseUnmarshaller.GetInstance().Unmarshall(input);
            return new(error.Message, inner, error.Type, error.Code, error.RequestId, status);
        }
    }

    private sealed class FixedEndpoint : BaseEndpointResolver
    {
        protected override EndpointParameters MapEndpointsParameters(IRequestContext requestContext) => new Parameters();

        private sealed class Parameters : EndpointParameters;
    }

    private sealed class SignatureVersion4 : BaseAuthResolverHandler
    {
        protected override List<IAuthSchemeOption> ResolveAuthOptions(IExecutionContext executionContext) => AuthSchemeOption.DEFAULT_SIGV4;
    }

    private sealed class SharedHttpClient(HttpClient http) : HttpClientFactory
    {
        public override HttpClient CreateHttpClient(IClientConfig clientConfig) => http;

        public override bool UseSDKHttpClientCaching(IClientConfig clientConfig) => false;

        public override bool DisposeHttpClientsAfterUse(IClientConfig clientConfig) => false;
    }

    private sealed class Configuration : ClientConfig
    {
        public Configuration(Uri endpoint, string region, HttpClient http)
            : base(new DefaultConfigurationProvider([new DefaultConfiguration { RetryMode = RequestRetryMode.Standard }]))
        {
            DefaultConfigurationMode = DefaultConfigurationMode.Standard;
            ServiceURL = endpoint.AbsoluteUri;
            EndpointProvider = new StaticEndpointProvider(endpoint.AbsoluteUri);
            (AuthenticationServiceName, AuthenticationRegion) = (Service, region);
            HttpClientFactory = new SharedHttpClient(http);
            MaxErrorRetry = 0; // a change may no longer be wanted when it is repeated, so the caller decides
        }

        public override string RegionEndpointServiceName => Service;

        /// <summary>Each request has its version among its parameters.</summary>
        public override string ServiceVersion => "";

        public override string UserAgent => "connect-ring-daemon";

        public override Endpoint DetermineServiceOperationEndpoint(ServiceOperationEndpointParameters parameters) => new(ServiceURL);
    }
}
