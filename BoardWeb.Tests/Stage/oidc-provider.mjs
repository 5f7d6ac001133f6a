// Runs the oidc-provider package on loopback. Arguments: the folder with node_modules, the port, and the redirect addresses.
// A browser says who it is with the cookie "person", which has its claims. Everything else is the package's own behavior.
import { createServer } from "node:http";
import { createRequire } from "node:module";

const [tools, port, ...redirects] = process.argv.slice(2);
const { default: Provider } = await import(createRequire(`${tools}/`).resolve("oidc-provider"));
const issuer = `http://127.0.0.1:${port}`;
const people = new Map();

const provider = new Provider(issuer, {
  clients: [{ client_id: "board", client_secret: "the secret of the board", redirect_uris: redirects }],
  claims: { email: ["email", "email_verified"], profile: ["preferred_username"], groups: ["groups"] },
  cookies: { keys: ["only for tests"] },
  features: { devInteractions: { enabled: false } },
  interactions: { url: (_, interaction) => `${issuer}/interaction/${interaction.uid}` },
  findAccount: (_, accountId) => ({
    accountId,
    claims(use) {
      if (use === "userinfo" && people.get(accountId).fails) throw new Error("The directory is down.");
      return people.get(accountId);
    },
  }),
});
const answer = provider.callback();

createServer(async (request, response) => {
  const cookie = /\bperson=([^;]+)/.exec(request.headers.cookie ?? "");
  const person = cookie && JSON.parse(decodeURIComponent(cookie[1]));
  if (person) people.set(person.sub, person);
  if (!request.url.startsWith("/interaction/")) return answer(request, response);
  const { params } = await provider.interactionDetails(request, response);
  const grant = new provider.Grant({ accountId: person.sub, clientId: params.client_id });
  grant.addOIDCScope(params.scope);
  await provider.interactionFinished(request, response, { login: { accountId: person.sub }, consent: { grantId: await grant.save() } });
}).listen(Number(port), "127.0.0.1", () => console.log("ready"));

// It must not outlive a test run that was killed.
process.stdin.on("end", () => process.exit()).resume();
