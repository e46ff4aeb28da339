// A person's terminal, which has its own profiles and no credential but that of `thalweg login --sso`.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import type { Site } from "./site.ts";

export class Shell {
  readonly profiles: string;
  private readonly site: Site;
  private readonly profile: string;

  constructor(site: Site, profile: string) {
    this.site = site;
    this.profile = profile;
    this.profiles = join(site.cluster.scratch, `profiles-${profile}`);
  }

  /** The promise is rejected if the command fails. Its `child` is the process. */
  start(command: string, variables: NodeJS.ProcessEnv = {}) {
    const headless = { BROWSER: "", DISPLAY: "", WAYLAND_DISPLAY: "", SSH_CONNECTION: "test" };
    const profile = { THALWEG_PROFILE_DIR: this.profiles, THALWEG_PROFILE: this.profile };
    return promisify(execFile)(resolve("../../../deploy/bin/thalweg"), command.split(" "), {
      env: { ...process.env, ...headless, ...profile, ...variables },
      timeout: 300_000,
    });
  }

  async run(command: string, input = "") {
    const running = this.start(command);
    running.child.stdin?.end(input);
    return (await running).stdout;
  }

  /** Logs in with a browser that the provider does not remember. The command must choose the flow itself. */
  async logIn(email: string, flow: "redirect" | "device") {
    const { cluster, certificate, provider, user } = this.site;
    const page = await user.page.context().browser()?.newPage({ ignoreHTTPSErrors: true });
    assert.ok(page, "the visitor has no browser");
    page.setDefaultTimeout(60_000);
    const login = this.start(`login --sso --sso-ca ${certificate.cert} --save-as ${this.profile} -o json`, {
      // Only its addresses and its CA are used.
      THALWEG_PROFILE: join(cluster.folder, "security/admin.properties"),
      BROWSER: flow === "redirect" ? "true" : "",
    });
    try {
      let printed = "";
      const url = await new Promise<string>((found, failed) => {
        login.catch(failed);
        login.child.stderr?.on("data", (more) => {
          printed += more;
          const address = /^ {2}(https:\S+)\n/m.exec(printed)?.[1];
          if (address) found(address);
        });
      });
      assert.match(printed, flow === "device" ? /confirm the code/ : /If no browser opens/);
      await page.goto(url);
      await (flow === "device" ? provider.approveDevice(page, email) : provider.authenticate(page, email));
      assert.equal(JSON.parse((await login).stdout).user, `sso:${email}`);
      assert.doesNotMatch(printed, /eyJ[\w-]{16}|no refresh token/);
      if (flow === "redirect") await page.getByText("Close this tab").waitFor();
    } finally {
      login.child.kill("SIGKILL");
      await page.close();
    }
  }
}
