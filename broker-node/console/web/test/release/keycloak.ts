// A copy of the Keycloak on the PATH, with the realm that docs/operations/security.md#single-sign-on describes.
import assert from "node:assert/strict";
import { cpSync, existsSync, realpathSync } from "node:fs";
import { delimiter, join } from "node:path";
import type { Page } from "playwright-core";
import { type Provider, TOKEN_SECONDS } from "../support/provider.ts";
import { callApi, freePorts, Servers } from "./servers.ts";

const PASSWORD = "a password for tests";

const realm = (consoleUrl: string) => ({
  realm: "main",
  enabled: true,
  accessTokenLifespan: TOKEN_SECONDS,
  revokeRefreshToken: true,
  groups: [{ name: "payments" }],
  clients: [
    {
      clientId: "thalweg",
      publicClient: true,
      redirectUris: [consoleUrl, "http://127.0.0.1/callback"],
      attributes: { "pkce.code.challenge.method": "S256", "oauth2.device.authorization.grant.enabled": "true" },
      protocolMappers: [
        {
          name: "groups",
          protocol: "openid-connect",
          protocolMapper: "oidc-group-membership-mapper",
          config: { "claim.name": "groups", "full.path": "false", "id.token.claim": "true" },
        },
      ],
    },
  ],
});

export class Keycloak implements Provider {
  readonly servers = new Servers();
  private url = "";
  private ca = "";

  async start({ consoleUrl, certificate, scratch }: Parameters<Provider["start"]>[0]) {
    const script = process.env.PATH?.split(delimiter)
      .map((directory) => join(directory, "kc.sh"))
      .find(existsSync);
    assert.ok(script, "kc.sh is not on the PATH");
    // Keycloak writes into its installation.
    const home = join(scratch, "keycloak");
    cpSync(join(realpathSync(script), "../.."), home, { recursive: true });
    const [port] = await freePorts(1);
    this.url = `https://127.0.0.1:${port}`;
    this.ca = certificate.cert;
    await this.servers.start(join(home, "bin/kc.sh"), ["start"], home, {
      KC_DB: "dev-file",
      KC_CACHE: "local",
      KC_TRACING_ENABLED: "false",
      KC_HOSTNAME: this.url,
      KC_HTTP_HOST: "127.0.0.1",
      KC_HTTPS_PORT: port,
      KC_HTTPS_CERTIFICATE_FILE: certificate.cert,
      KC_HTTPS_CERTIFICATE_KEY_FILE: certificate.key,
      KC_BOOTSTRAP_ADMIN_USERNAME: "admin",
      KC_BOOTSTRAP_ADMIN_PASSWORD: PASSWORD,
      JAVA_OPTS_APPEND: "-XX:TieredStopAtLevel=1",
    });
    await this.servers.ready(() => this.admin("GET", "/master"));
    await this.admin("POST", "", realm(consoleUrl));
    return {
      THALWEG_SSO_ISSUER: `${this.url}/realms/main`,
      THALWEG_SSO_CA: certificate.cert,
      THALWEG_SSO_CLIENT_ID: "thalweg",
      THALWEG_SSO_USER_CLAIM: "email",
      THALWEG_SSO_ROLES_CLAIM: "groups",
    };
  }

  stop = () => this.servers.stop();

  async setRoles(email: string, roles: string[]) {
    const find = async () => (await this.admin("GET", `/main/users?exact=true&email=${email}`))[0]?.id;
    if (!(await find())) {
      const names = { username: email, email, emailVerified: true, firstName: "Test", lastName: "Person" };
      const credentials = [{ type: "password", value: PASSWORD }];
      await this.admin("POST", "/main/users", { ...names, enabled: true, credentials });
    }
    for (const { id, name } of await this.admin("GET", "/main/groups"))
      await this.admin(roles.includes(name) ? "PUT" : "DELETE", `/main/users/${await find()}/groups/${id}`);
  }

  async authenticate(page: Page, email: string) {
    await page.locator("#username").fill(email);
    await page.locator("#password").fill(PASSWORD);
    await page.getByRole("button", { name: "Sign In" }).click();
  }

  async approveDevice(page: Page, email: string) {
    await this.authenticate(page, email);
    await page.getByRole("button", { name: "Yes" }).click();
  }

  private async admin(method: string, path: string, body?: object) {
    const form = { grant_type: "password", client_id: "admin-cli", username: "admin", password: PASSWORD };
    const endpoint = `${this.url}/realms/master/protocol/openid-connect/token`;
    const tokens = await callApi(this.ca, "POST", endpoint, "", new URLSearchParams(form));
    return callApi(this.ca, method, `${this.url}/admin/realms${path}`, tokens.access_token, body);
  }
}
