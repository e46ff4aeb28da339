import { addressOf, type Bound, type Broker } from './broker.js';
import { hasReason } from './errors.js';
import type { MetadataUpdate__Output as Metadata } from './generated/thalweg/v1/MetadataUpdate.js';

const CHECK_MILLIS = 250;
const PING_AFTER_CHECKS = 5;
const ASK_OTHERS_AFTER_CHECKS = 8;
const QUESTION_MILLIS = 2_000;

/**
 * Cancels the calls to a silent broker once another broker reports it as fenced, so that they are retried elsewhere.
 * Counts checks instead of time, because a blocked event loop has had no chance to receive a response.
 */
export class SilenceMonitor {
  #timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly brokers: ReadonlyMap<string, Broker>,
    private readonly metadataBeside: (silent: Broker, bound: Bound) => Promise<Metadata | undefined>,
  ) {}

  start(): void {
    this.#timer ??= setInterval(() => this.brokers.forEach((broker) => this.#check(broker)), CHECK_MILLIS).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  #check(broker: Broker): void {
    broker.silentChecks = broker.busy ? broker.silentChecks + 1 : 0;
    const bound = { deadline: performance.now() + QUESTION_MILLIS, background: true };
    if (broker.busy && broker.silentChecks % PING_AFTER_CHECKS === 0) void this.#ping(broker, bound);
    if (broker.silentChecks >= ASK_OTHERS_AFTER_CHECKS) void this.#cancelIfFenced(broker, bound);
  }

  /** A long poll is quiet on a healthy broker too. */
  async #ping(broker: Broker, bound: Bound): Promise<void> {
    try {
      await broker.call<Metadata>(bound, (...rest) => broker.cluster.getMetadata({}, ...rest));
    } catch (error) {
      if (!hasReason(error, 'TIMED_OUT')) broker.silentChecks = 0;
    }
  }

  async #cancelIfFenced(silent: Broker, bound: Bound): Promise<void> {
    // The next check asks again.
    const brokers = (await this.metadataBeside(silent, bound).catch(() => undefined))?.brokers ?? [];
    const active = brokers.filter((each) => each.state !== 'BROKER_STATE_FENCED').map(addressOf);
    // A bootstrap address may be an alias of the fenced broker.
    const fenced = active.length < brokers.length && !active.includes(silent.address);
    if (fenced && silent.silentChecks >= ASK_OTHERS_AFTER_CHECKS) silent.cancelCalls();
  }
}
