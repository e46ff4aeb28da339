import type { Page } from "playwright-core";
import type { Certificate } from "./proxy.ts";

export const TOKEN_SECONDS = 30;

/** An OpenID provider on loopback. Its ID tokens last `TOKEN_SECONDS`, and it rotates refresh tokens. */
export interface Provider {
  /** Registers the console, and returns the variables with which a broker trusts the provider. */
  start(site: { consoleUrl: string; certificate: Certificate; scratch: string }): Promise<Record<string, string>>;
  stop(): Promise<void>;
  /** Creates the person if necessary. The names have no prefix. */
  setRoles(email: string, roles: string[]): Promise<void>;
  /** Completes the provider's login form, which the page shows or is about to show. */
  authenticate(page: Page, email: string): Promise<void>;
  /** Confirms the code of the device flow, whose address the page has opened. */
  approveDevice(page: Page, email: string): Promise<void>;
}
