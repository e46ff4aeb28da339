import { setTimeout as sleep } from 'node:timers/promises';
import { addressOf, Broker, credentialsOf, type Bound, type Security } from './broker.ts';
import { numeric, requireAmount, requireText, requireType, typeOf } from './checks.ts';
import { hasReason, isRetriable, ThalwegError, warn } from './errors.ts';
import { TimeSlice } from './event-loop.ts';
import { FetchPool } from './fetch-size.ts';
import type { FindCoordinatorResponse__Output as Coordinator } from './generated/thalweg/v1/FindCoordinatorResponse.ts';
import type { MetadataUpdate__Output as Metadata } from './generated/thalweg/v1/MetadataUpdate.ts';
import type { TopicInfo__Output as Topic } from './generated/thalweg/v1/TopicInfo.ts';
import type { Partition } from './records.ts';
import { SilenceMonitor } from './silence-monitor.ts';

export interface ClusterOptions extends Security {
  /** `HOST:PORT` of some brokers, with commas between. */
  bootstrap: string;
  /** For a send or a commit, over all its attempts. 120 000 by default. */
  timeoutMillis?: number;
  /** Hears of each failure after which the client tries again. */
  onRetry?: (error: ThalwegError) => void;
  /**
   * Whether to use the proxy of `grpc_proxy`, `https_proxy` or `http_proxy`, except for hosts in `no_proxy`. If this is
   * not set, the client uses it and emits a process warning.
   */
  useProxy?: boolean;
}

type Attempt<T> = (broker: Broker) => Promise<T>;

const METADATA_MAX_AGE_MILLIS = 30_000;
/** Records without a key avoid a partition until the client knows its new leader. */
const LEADERLESS_MAX_AGE_MILLIS = 1_000;

/** Finds the broker for a request, and repeats the request while that can help. */
export class Cluster {
  readonly fetchPool = new FetchPool();
  readonly slice = new TimeSlice();
  readonly #options;
  readonly #security: Security;
  /** The first is asked; one that fails goes to the end. */
  readonly #addresses: Set<string>;
  readonly #addressById = new Map<number, string>();
  readonly #brokers = new Map<string, Broker>();
  readonly #topics = new Map<string, { topic: Topic; expires: number }>();
  readonly #coordinators = new Map<string, string>();
  readonly #monitor = new SilenceMonitor(this.#brokers, (silent, bound) => this.#metadataBeside(silent, bound));
  #avoided = new Set<number>();
  #detours = 0;
  #metadataIndex = 0n;
  #closed = false;
  #hasNamedProxy = false;

  constructor(options: ClusterOptions) {
    const { bootstrap, timeoutMillis, onRetry, useProxy } = options;
    requireText('bootstrap', bootstrap);
    requireAmount({ timeoutMillis });
    requireType('function', { onRetry: onRetry || undefined });
    requireType('boolean', { useProxy });
    this.#options = options;
    this.#security = { tls: options.tls, token: options.token };
    credentialsOf(this.#security); // Throws for invalid options.
    this.#addresses = new Set(bootstrap.split(',').map((address) => address.trim()));
    for (const address of this.#addresses) {
      if (!/^([\w.-]+|\[[\w:.%]+]):\d+$/.test(address)) throw new TypeError(`bootstrap: "${address}" is not HOST:PORT`);
    }
  }

  /** The timeout, from now on. */
  bound(signal?: AbortSignal): Bound {
    return { deadline: performance.now() + (this.#options.timeoutMillis ?? 120_000), signal };
  }

  topic(name: string, bound: Bound): Promise<Topic> {
    return this.#retry(bound, () => this.#topic(name, bound));
  }

  /** What `topic` would return without a request. */
  knownTopic(name: string): Topic | undefined {
    const known = this.#topics.get(name);
    return known && performance.now() < known.expires ? known.topic : undefined;
  }

  /** Waits until the topic has more partitions than it had, or is another topic. */
  grownTopic({ name, topicId, partitions }: Topic, bound: Bound): Promise<Topic> {
    return this.#retry(bound, async () => {
      const topic = await this.#topic(name, bound);
      if (topic.partitions.length > partitions.length || !topic.topicId.equals(topicId)) return topic;
      this.#topics.delete(name);
      this.#askLast(this.#firstAddress);
      throw new ThalwegError('STALE_VERSION', `no broker has reported the new partitions of topic ${name}`);
    });
  }

  atLeader<T>(target: Partition, bound: Bound, attempt: Attempt<T>): Promise<T> {
    return this.#retry(bound, async () => {
      const leader = await this.#leader(target, bound);
      try {
        return await attempt(leader);
      } catch (error) {
        this.#topics.delete(target.topic);
        this.#askLast(leader.address);
        // The leader may not know a new topic yet. The next attempt asks by name, and that answer is final.
        const unknownId = error instanceof ThalwegError && error.reason === 'FORBIDDEN' && 'topicId' in error.metadata;
        if (unknownId || hasReason(error, 'TOPIC_NOT_FOUND', 'PARTITION_OUT_OF_RANGE')) {
          throw new ThalwegError('NOT_LEADER', `${leader.address} does not know ${target.topic}-${target.partition}`);
        }
        throw error;
      }
    });
  }

  atCoordinator<T>(group: string, bound: Bound, attempt: Attempt<T>): Promise<T> {
    const find = (broker: Broker) =>
      broker.call<Coordinator>(bound, (...rest) => broker.group.findCoordinator({ group }, ...rest));
    return this.#retry(bound, async () => {
      const address = this.#coordinators.get(group) ?? addressOf(await this.#atAny(find));
      this.#coordinators.set(group, address);
      try {
        return await attempt(this.#broker(address));
      } catch (error) {
        this.#coordinators.delete(group);
        this.#askLast(address);
        throw error;
      }
    });
  }

  /** For the calls that every broker accepts. */
  atAnyBroker<T>(bound: Bound, attempt: Attempt<T>): Promise<T> {
    return this.#retry(bound, () => this.#atAny(attempt));
  }

  /** Like `atAnyBroker`, at a broker that has applied the changes that the client has seen. */
  atCurrentBroker<T>(bound: Bound, attempt: Attempt<T>): Promise<T> {
    return this.atAnyBroker(bound, async (broker) => {
      await this.#metadata(broker, [], bound);
      return attempt(this.#broker(broker.address));
    });
  }

  /** After a change of a topic, the client accepts no metadata from before it. */
  requireMetadata(index: bigint, topic: string): void {
    if (index > this.#metadataIndex) this.#metadataIndex = index;
    this.#topics.delete(topic);
  }

  close(): void {
    this.#closed = true;
    this.#monitor.stop();
    for (const broker of this.#brokers.values()) broker.close();
  }

  async #retry<T>({ deadline, signal }: Bound, attempt: () => Promise<T>): Promise<T> {
    let renewed = false;
    for (let pauseMillis = 20; ; pauseMillis = Math.min(2 * pauseMillis, 1_000)) {
      try {
        return await attempt();
      } catch (error) {
        signal?.throwIfAborted();
        if (!(error instanceof ThalwegError)) throw error;
        const renew: boolean = error.reason === 'UNAUTHENTICATED' && !renewed;
        // An attempt without time would hide the reason behind TIMED_OUT.
        if (!(error.retriable || renew) || performance.now() + 2 * pauseMillis > deadline) throw error;
        renewed = renew;
        if (this.#options.onRetry) this.#options.onRetry(error);
      }
      await sleep(pauseMillis * (0.5 + Math.random() / 2), undefined, { signal });
    }
  }

  async #leader({ topic: name, topicId, partition }: Partition, bound: Bound): Promise<Broker> {
    const known = this.#topics.get(name)?.topic;
    if (!known?.topicId.equals(topicId)) this.#topics.delete(name);
    const topic = await this.#topic(name, bound);
    if (!topic.topicId.equals(topicId)) {
      throw new ThalwegError('TOPIC_NOT_FOUND', `topic ${name} was deleted and recreated`);
    }
    const address = this.#addressById.get(topic.partitions[partition]?.leader ?? 0);
    if (address) return this.#broker(address);
    this.#topics.delete(name);
    this.#askLast(this.#firstAddress);
    throw new ThalwegError('NOT_LEADER', `${name}-${partition} has no leader; are its brokers running?`);
  }

  async #topic(name: string, bound: Bound): Promise<Topic> {
    const known = this.knownTopic(name);
    if (known) return known;
    const metadata = await this.#atAny((broker) => this.#metadata(broker, [name], bound));
    const [topic] = metadata.topics;
    if (metadata.forbiddenTopics.length > 0)
      throw new ThalwegError('FORBIDDEN', `no ACL allows access to topic ${name}`);
    if (!topic) throw new ThalwegError('TOPIC_NOT_FOUND', `there is no topic ${name}; create it first`);
    const isLed = topic.partitions.every(({ leader }) => leader !== 0);
    const maxAgeMillis = isLed ? METADATA_MAX_AGE_MILLIS : LEADERLESS_MAX_AGE_MILLIS;
    this.#topics.set(name, { topic, expires: performance.now() + maxAgeMillis });
    return topic;
  }

  async #metadata(broker: Broker, topics: string[], bound: Bound): Promise<Metadata> {
    const request = { topics, atLeastIndex: String(this.#metadataIndex) };
    const metadata = await broker.call<Metadata>(bound, (...rest) => broker.cluster.getMetadata(request, ...rest));
    const index = BigInt(metadata.metadataIndex);
    if (index < this.#metadataIndex) throw new ThalwegError('STALE_VERSION', `${broker.address} has stale metadata`);
    this.#metadataIndex = index;
    for (const each of metadata.brokers) {
      this.#addressById.set(each.brokerId, addressOf(each));
      this.#addresses.add(addressOf(each));
    }
    const sick = metadata.brokers.filter((each) => each.state === 'BROKER_STATE_FENCED' || each.degradation);
    for (const each of sick) if (!this.#avoided.has(each.brokerId)) this.#avoid(each.brokerId, addressOf(each));
    this.#avoided = new Set(sick.map((each) => each.brokerId));
    return metadata;
  }

  async #metadataBeside(silent: Broker, bound: Bound): Promise<Metadata | undefined> {
    const others = [...this.#addresses].filter((address) => address !== silent.address);
    const other = others[this.#detours++ % others.length];
    if (other === undefined) return undefined;
    const metadata = await this.#metadata(this.#broker(other), [], bound);
    const suspect = metadata.brokers.find((each) => addressOf(each) === silent.address);
    if (suspect?.state === 'BROKER_STATE_FENCED') {
      // An address that no broker advertises, such as that of a load balancer, may lead to the fenced broker.
      const advertised = metadata.brokers.map(addressOf);
      for (const address of others) if (!advertised.includes(address)) this.#askLast(address);
      this.#avoid(suspect.brokerId, silent.address);
    }
    return metadata;
  }

  /** Forgets the routes to a fenced or degraded broker. It stays usable, because it may lead as a last resort. */
  #avoid(brokerId: number, address: string): void {
    this.#askLast(address);
    for (const [name, { topic }] of this.#topics) {
      if (topic.partitions.some(({ leader }) => leader === brokerId)) this.#topics.delete(name);
    }
    for (const [group, coordinator] of this.#coordinators) {
      if (coordinator === address) this.#coordinators.delete(group);
    }
  }

  async #atAny<T>(attempt: Attempt<T>): Promise<T> {
    const address = this.#firstAddress;
    try {
      return await attempt(this.#broker(address));
    } catch (error) {
      if (isRetriable(error)) this.#askLast(address);
      throw error;
    }
  }

  get #firstAddress(): string {
    const [first = ''] = this.#addresses;
    return first;
  }

  #askLast(address: string): void {
    if (this.#addresses.delete(address)) this.#addresses.add(address);
  }

  #broker(address: string): Broker {
    if (this.#closed) throw new ThalwegError('CLOSED', 'the client is closed');
    const { useProxy } = this.#options;
    const broker = this.#brokers.get(address) ?? new Broker(address, this.#security, useProxy ?? true);
    this.#brokers.set(address, broker);
    if (broker.proxy && !useProxy && !this.#hasNamedProxy) {
      this.#hasNamedProxy = true;
      warn('PROXY', `connecting to ${broker.label}; useProxy: true confirms it`);
    }
    this.#monitor.start();
    return broker;
  }
}

export function findPartition({ name, topicId, partitions }: Topic, index: number): Partition {
  const partition = numeric(index);
  if (typeof partition !== 'number') throw new TypeError(`partition must be a number, not ${typeOf(partition)}`);
  if (partitions[partition]) return { topic: name, topicId, partition };
  const range = `0 to ${partitions.length - 1}`;
  throw new ThalwegError('PARTITION_OUT_OF_RANGE', `topic ${name} has the partitions ${range}, not ${partition}`);
}
