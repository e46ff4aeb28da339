// Keeps an ID token valid while the page makes calls. A hidden page makes none, so it prolongs no session.
import type { SignInTokens } from "../protos.d.ts";

const MAX_MARGIN_MILLIS = 120_000;
/** A call needs this long to reach the cluster. */
const MIN_REMAINING_MILLIS = 3000;
const RETRY_MILLIS = 3000;
/** As for other sessions. The provider then decides whether the person must log in again. */
const MAX_SESSION_MILLIS = 12 * 3_600_000;

export class Renewal {
  private readonly lastRenewalMillis: number;
  private dueMillis = 0;
  private endMillis = 0;
  /** One at a time: a provider that rotates refresh tokens treats a second use as theft. */
  private running?: Promise<void>;
  private failure: unknown;
  private tokens: SignInTokens;
  private readonly renew: (refreshToken: string) => Promise<SignInTokens | null>;
  private readonly now: () => number;

  /** `renew` returns null if the provider refuses, and throws if a retry may succeed. */
  constructor(
    tokens: SignInTokens,
    renew: (refreshToken: string) => Promise<SignInTokens | null>,
    // Unlike performance.now, it advances while the computer sleeps.
    now = Date.now,
  ) {
    this.tokens = tokens;
    this.renew = renew;
    this.now = now;
    this.lastRenewalMillis = now() + MAX_SESSION_MILLIS;
    this.accept(tokens, now());
  }

  /** The token, unless it is about to expire. */
  valid = () => (this.now() < this.endMillis ? this.tokens.idToken : null);

  refreshToken = () => this.tokens.refreshToken;

  /** Waits for the provider only if the token has expired. Returns null if only a new sign-in helps. */
  async current(): Promise<string | null> {
    if (this.tokens.refreshToken && this.now() >= this.dueMillis) this.running ??= this.run();
    if (!this.valid()) await this.running;
    if (!this.valid() && this.failure) throw this.failure;
    return this.valid();
  }

  private async run() {
    const begun = this.now();
    try {
      const next = await (begun < this.lastRenewalMillis ? this.renew(this.tokens.refreshToken) : null);
      this.failure = undefined;
      if (next) this.accept(next, begun);
      else this.tokens = { ...this.tokens, refreshToken: "" };
    } catch (thrown) {
      this.failure = thrown;
      this.dueMillis = this.now() + RETRY_MILLIS;
    }
    this.running = undefined;
  }

  private accept(tokens: SignInTokens, issuedMillis: number) {
    const lifetime = Number(tokens.lifetimeMillis);
    this.tokens = tokens;
    this.dueMillis = issuedMillis + lifetime - Math.min(MAX_MARGIN_MILLIS, lifetime / 2);
    this.endMillis = issuedMillis + lifetime - Math.min(MIN_REMAINING_MILLIS, lifetime / 2);
  }
}
