import { addressOf, type Bound, type Broker } from './broker.ts';
import { hasReason } from './errors.ts';
import type { MetadataUpdate__Output as Metadata } from './generated/thalweg/v1/MetadataUpdate.ts';

const CHECK_MILLIS = 250;
const PING_AFTER_CHECKS = 5;
/** Empty fetches can keep a broker that is cut off from ever being silent. */
const PING_ALL_EVERY_CHECKS = 20;
const ASK_OTHERS_AFTER_CHECKS = 8;
const QUESTION_MILLIS = 2_000;

/**
 * Cancels the calls to a silent broker once another broker reports it as fenced, so that they are retried elsewhere.
 * Does the same for a broker that responds but knows no metadata leader, because it may be cut off from its peers.
 * Closes the connection to a silent broker whose name has a new IP address, as after its pod was replaced.
 * Counts checks instead of time, because a blocked event loop has had no chance to receive a response.
 */
export class SilenceMonitor {
  #timer: NodeJS.Timeout | undefined;
  #checks = 0;
  private readonly brokers: Map<string, Broker>;
  private readonly metadataBeside: (silent: Broker, bound: Bound) => Promise<Metadata | undefined>;

  constructor(
    brokers: Map<string, Broker>,
    metadataBeside: (silent: Broker, bound: Bound) => Promise<Metadata | undefined>,
  ) {
    this.brokers = brokers;
    this.metadataBeside = metadataBeside;
  }

  start(): void {
    this.#timer ??= setInterval(() => {
      this.#checks++;
      this.brokers.forEach((broker) => this.#check(broker));
    }, CHECK_MILLIS).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  #check(broker: Broker): void {
    broker.silentChecks = broker.busy ? broker.silentChecks + 1 : 0;
    const due = broker.silentChecks % PING_AFTER_CHECKS === 0 || this.#checks % PING_ALL_EVERY_CHECKS === 0;
    if (broker.busy && due) void this.#ping(broker);
    if (broker.silentChecks > PING_AFTER_CHECKS) void this.#closeIfMoved(broker);
    if (broker.silentChecks >= ASK_OTHERS_AFTER_CHECKS) void this.#cancelIfFenced(broker);
  }

  /** A long poll is quiet on a healthy broker too. */
  async #ping(broker: Broker): Promise<void> {
    try {
      const metadata = await broker.call<Metadata>(question(), (...rest) => broker.cluster.getMetadata({}, ...rest));
      if (metadata.metadataLeader === 0) await this.#cancelIfCutOff(broker);
    } catch (error) {
      if (!hasReason(error, 'TIMED_OUT')) broker.silentChecks = 0;
    }
  }

  async #closeIfMoved(silent: Broker): Promise<void> {
    if (!(await silent.hasMoved()) || this.brokers.get(silent.address) !== silent) return;
    this.brokers.delete(silent.address);
    silent.close();
  }

  async #cancelIfFenced(silent: Broker): Promise<void> {
    const metadata = await this.#askAnother(silent);
    if (metadata && isFenced(silent, metadata) && silent.silentChecks >= ASK_OTHERS_AFTER_CHECKS) silent.cancelCalls();
  }

  async #cancelIfCutOff(leaderless: Broker): Promise<void> {
    const metadata = await this.#askAnother(leaderless);
    if (metadata?.metadataLeader && isFenced(leaderless, metadata)) leaderless.cancelCalls();
  }

  /** After a failure, a later check asks again. */
  #askAnother(suspect: Broker): Promise<Metadata | undefined> {
    return this.metadataBeside(suspect, question()).catch(() => undefined);
  }
}

function isFenced({ address }: Broker, { brokers }: Metadata): boolean {
  const active = brokers.filter((each) => each.state !== 'BROKER_STATE_FENCED').map(addressOf);
  // A bootstrap address may be an alias of the fenced broker.
  return active.length < brokers.length && !active.includes(address);
}

function question(): Bound {
  return { deadline: performance.now() + QUESTION_MILLIS, background: true };
}
