// Kubernetes' API server without nodes, as the issuer of service account tokens.
import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Certificate } from "../support/proxy.ts";
import { callApi, freePorts, Servers } from "./servers.ts";

export class Kubernetes {
  private readonly servers = new Servers();
  private readonly adminToken = randomUUID();
  private url = "";
  private readonly scratch: string;
  private readonly certificate: Certificate;

  constructor(scratch: string, certificate: Certificate) {
    this.scratch = scratch;
    this.certificate = certificate;
  }

  /** Returns the variables with which a broker trusts it, as in the chart. Each namespace is a role. */
  async start() {
    const { cert, key } = this.certificate;
    const [port, etcdPort, peerPort] = await freePorts(3);
    const etcd = `http://127.0.0.1:${etcdPort}`;
    this.url = `https://127.0.0.1:${port}`;
    writeFileSync(join(this.scratch, "tokens.csv"), `${this.adminToken},admin,admin,system:masters\n`);
    const storage = [
      "--unsafe-no-fsync",
      `--listen-client-urls=${etcd}`,
      `--advertise-client-urls=${etcd}`,
      `--listen-peer-urls=http://127.0.0.1:${peerPort}`,
    ];
    const api = [
      `--etcd-servers=${etcd}`,
      "--bind-address=127.0.0.1",
      "--advertise-address=127.0.0.1",
      "--endpoint-reconciler-type=none",
      `--secure-port=${port}`,
      `--tls-cert-file=${cert}`,
      `--tls-private-key-file=${key}`,
      "--authorization-mode=RBAC",
      "--token-auth-file=tokens.csv",
      "--service-cluster-ip-range=198.19.0.0/24",
      `--service-account-issuer=${this.url}`,
      `--service-account-key-file=${cert}`,
      `--service-account-signing-key-file=${key}`,
    ];
    await this.servers.start("etcd", storage, this.scratch);
    await this.servers.start("kube-apiserver", api, this.scratch);
    const binding = "apis/rbac.authorization.k8s.io/v1/clusterrolebindings/system:service-account-issuer-discovery";
    await this.servers.ready(() => callApi(cert, "GET", `${this.url}/${binding}`, this.adminToken));
    return {
      THALWEG_OIDC_ISSUER: this.url,
      THALWEG_OIDC_AUDIENCE: "thalweg",
      THALWEG_OIDC_KEYS: `${this.url}/openid/v1/jwks`,
      THALWEG_OIDC_KEYS_CA: cert,
      THALWEG_OIDC_KEYS_TOKEN_FILE: await this.tokenFile("brokers", this.url),
      THALWEG_OIDC_ROLES_CLAIM: "/kubernetes.io/namespace",
    };
  }

  stop = () => this.servers.stop();

  /** Creates a namespace with the service account `app`, and saves its token as the kubelet would. */
  async tokenFile(namespace: string, audience = "thalweg") {
    const create = (path: string, body: object) =>
      callApi(this.certificate.cert, "POST", `${this.url}/api/v1/namespaces${path}`, this.adminToken, body);
    await create("", { metadata: { name: namespace } });
    await create(`/${namespace}/serviceaccounts`, { metadata: { name: "app" } });
    const { status } = await create(`/${namespace}/serviceaccounts/app/token`, { spec: { audiences: [audience] } });
    const file = join(this.scratch, `${namespace}.token`);
    writeFileSync(file, status.token, { mode: 0o600 });
    return file;
  }
}
