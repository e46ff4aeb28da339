import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { request } from "node:https";
import { type AddressInfo, createServer } from "node:net";
import { text } from "node:stream/consumers";
import { soon } from "../support/soon.ts";

export async function freePorts(count: number) {
  const holders = Array.from({ length: count }, () => createServer().listen(0, "127.0.0.1"));
  await Promise.all(holders.map((holder) => once(holder, "listening")));
  const ports = holders.map((holder) => (holder.address() as AddressInfo).port);
  await Promise.all(holders.map((holder) => once(holder.close(), "close")));
  return ports;
}

/** Calls a JSON API whose certificate is in `caFile`, which `fetch` cannot be told. */
export async function callApi(caFile: string, method: string, url: string, token: string, body?: object) {
  const form = body instanceof URLSearchParams;
  const headers = {
    "content-type": form ? "application/x-www-form-urlencoded" : "application/json",
    ...(token && { authorization: `Bearer ${token}` }),
  };
  const call = request(url, { method, headers, ca: readFileSync(caFile), signal: AbortSignal.timeout(120_000) });
  const [response] = await once(call.end(form ? body.toString() : JSON.stringify(body)), "response");
  const content = await text(response);
  if (response.statusCode >= 300) throw new Error(`${method} ${url}: ${response.statusCode} ${content}`);
  return content ? JSON.parse(content) : undefined;
}

/** The processes of another system. */
export class Servers {
  private readonly children: ChildProcess[] = [];
  private log = "";

  async start(program: string, args: string[], cwd: string, variables = {}) {
    const child = spawn(program, args, { cwd, env: { ...process.env, ...variables } });
    await once(child, "spawn");
    this.children.push(child);
    for (const stream of [child.stdout, child.stderr]) {
      stream.on("data", (more) => {
        this.log = (this.log + more).slice(-8000);
      });
    }
  }

  /** Waits until the check passes. Fails with the log as soon as a process has ended. */
  async ready(check: () => Promise<unknown>) {
    const ended = () => this.children.some((child) => child.exitCode !== null);
    await soon(async () => ended() || check(), 600);
    if (ended()) throw new Error(this.log);
  }

  signal(name: NodeJS.Signals) {
    for (const child of this.children) child.kill(name);
  }

  async stop() {
    await Promise.all(this.children.splice(0).map((child) => child.kill("SIGKILL") && once(child, "exit")));
  }
}
