// npm's oidc-provider. Its own pages load a font from the internet, so all of them are replaced.
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import Oidc, { type Configuration, type KoaContextWithOIDC } from "oidc-provider";
import type { Page } from "playwright-core";
import { type Provider, TOKEN_SECONDS } from "./provider.ts";

const CLIENT_SECRET = "the-secret-of-the-console";
const html = (body: string) => `<!doctype html><title>Provider</title><link rel="icon" href="data:,">${body}`;

function show(context: KoaContextWithOIDC, body: string) {
  context.type = "html";
  context.body = html(body);
}

const FEATURES: Configuration["features"] = {
  devInteractions: { enabled: false },
  rpInitiatedLogout: { enabled: false },
  revocation: { enabled: true },
  deviceFlow: {
    enabled: true,
    userCodeInputSource: (context, form) => show(context, `${form}<button form="op.deviceInputForm">Continue</button>`),
    userCodeConfirmSource: (context, form) =>
      show(context, `${form}<button form="op.deviceConfirmForm">Confirm</button>`),
    successSource: (context) => show(context, "The device is signed in."),
  },
};

export class NodeProvider implements Provider {
  issuer = "";
  /** The client secret, and every code and token that was issued. */
  readonly secrets = new Set([CLIENT_SECRET]);
  /** The requests that wait while the provider hangs. */
  readonly held: ServerResponse[] = [];
  authorizations = 0;
  private state: "up" | "down" | "hanging" = "up";
  private readonly roles = new Map<string, string[]>();
  private readonly server = createServer();

  async start({ consoleUrl, certificate, scratch }: Parameters<Provider["start"]>[0]) {
    this.server.setSecureContext({ cert: readFileSync(certificate.cert), key: readFileSync(certificate.key) });
    await once(this.server.listen(0, "127.0.0.1"), "listening");
    this.issuer = `https://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
    const oidc = new Oidc(this.issuer, this.configuration(consoleUrl));
    oidc.on("authorization_code.saved", ({ jti }) => this.secrets.add(jti));
    oidc.on("grant.success", ({ body }) => {
      for (const [name, value] of Object.entries(body as object)) if (name.endsWith("_token")) this.secrets.add(value);
    });
    const serve = oidc.callback();
    this.server.on("connection", (socket) => this.state === "down" && socket.destroy());
    this.server.on("request", (request, response) => {
      if (request.url?.startsWith("/auth?")) this.authorizations++;
      if (this.state === "hanging") this.held.push(response);
      else if (request.url?.startsWith("/interaction/")) void interact(oidc, request, response);
      else void serve(request, response);
    });
    writeFileSync(join(scratch, "client.secret"), CLIENT_SECRET, { mode: 0o600 });
    return {
      THALWEG_SSO_ISSUER: this.issuer,
      THALWEG_SSO_CA: certificate.cert,
      THALWEG_SSO_CLIENT_ID: "console",
      THALWEG_SSO_CLIENT_SECRET_FILE: join(scratch, "client.secret"),
      THALWEG_SSO_CLI_CLIENT_ID: "cli",
      THALWEG_SSO_USER_CLAIM: "email",
      THALWEG_SSO_ROLES_CLAIM: "groups",
    };
  }

  private configuration(consoleUrl: string): Configuration {
    const grants = ["authorization_code", "refresh_token"];
    const lasting = ["AccessToken", "DeviceCode", "Grant", "Interaction", "RefreshToken", "Session"];
    return {
      clients: [
        { client_id: "console", client_secret: CLIENT_SECRET, redirect_uris: [consoleUrl], grant_types: grants },
        {
          client_id: "cli",
          application_type: "native",
          token_endpoint_auth_method: "none",
          redirect_uris: ["http://127.0.0.1/", "http://127.0.0.1/callback"],
          grant_types: [...grants, "urn:ietf:params:oauth:grant-type:device_code"],
        },
      ],
      jwks: { keys: [generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ format: "jwk" })] },
      claims: { openid: ["sub", "groups"], email: ["email", "email_verified"], profile: ["name"] },
      conformIdTokenClaims: false,
      findAccount: (_, email) => ({
        accountId: email,
        claims: () => ({ sub: email, email, email_verified: true, groups: this.roles.get(email) }),
      }),
      pkce: { required: () => true },
      issueRefreshToken: () => true,
      rotateRefreshToken: true,
      ttl: { IdToken: TOKEN_SECONDS, ...Object.fromEntries(lasting.map((name) => [name, 3600])) },
      features: FEATURES,
      renderError: (context, error) => show(context, JSON.stringify(error)),
    };
  }

  /** A provider that is down resets connections, but keeps its port. */
  become(state: NodeProvider["state"]) {
    this.state = state;
    if (state === "down") this.server.closeAllConnections();
  }

  async stop() {
    this.become("down");
    this.server.close();
  }

  /** Until this is called, a person's tokens lack the claim. */
  async setRoles(email: string, roles: string[]) {
    this.roles.set(email, roles);
  }

  async authenticate(page: Page, email: string) {
    await page.getByLabel("Email").fill(email);
    await page.getByRole("button", { name: "Next" }).click();
  }

  async approveDevice(page: Page, email: string) {
    await page.getByRole("button", { name: "Confirm" }).click();
    await this.authenticate(page, email);
  }
}

/** Asks for an email address, and consents to all scopes. An empty address cancels the login. */
async function interact(oidc: Oidc, request: IncomingMessage, response: ServerResponse) {
  const { params, session } = await oidc.interactionDetails(request, response);
  const accountId = session?.accountId ?? new URL(request.url ?? "", oidc.issuer).searchParams.get("email");
  if (accountId === null) {
    response.setHeader("content-type", "text/html");
    response.end(html('<form><label>Email <input name="email"></label><button>Next</button></form>'));
  } else if (accountId) {
    const grant = new oidc.Grant({ accountId, clientId: String(params.client_id) });
    grant.addOIDCScope(String(params.scope));
    await oidc.interactionFinished(request, response, {
      login: { accountId },
      consent: { grantId: await grant.save() },
    });
  } else {
    await oidc.interactionFinished(request, response, { error: "access_denied", error_description: "canceled" });
  }
}
