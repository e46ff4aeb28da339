import { ThalwegError } from './errors.ts';

/** The unobserved failures of one reason. They are counted, because a service may never flush. */
interface Failures {
  readonly first: ThalwegError;
  records: number;
  unknownOutcomes: number;
}

class Send {
  /** The promise of the send, and those derived from it that pass its failure on. */
  readonly promises: Promise<unknown>[] = [];
  #isObserved = false;
  #uncount: (() => void) | undefined;

  observe(): void {
    if (!this.#isObserved) this.#uncount?.();
    this.#isObserved = true;
  }

  countIn(failures: Failures, { outcomeUnknown }: ThalwegError): void {
    const add = (count: number) => {
      failures.records += count;
      if (outcomeUnknown) failures.unknownOutcomes += count;
    };
    add(1);
    this.#uncount = () => add(-1);
  }

  get isObserved(): boolean {
    return this.#isObserved;
  }

  /** Keeps an unhandled rejection from ending the process before a flush has reported it. */
  silence(): void {
    for (const promise of this.promises) Promise.prototype.then.call(promise, undefined, () => {});
  }
}

/** Notices when the application asks for a failure. `await`, `catch` and `Promise.all` do so through `then`. */
class SendPromise<T> extends Promise<T> {
  static override readonly [Symbol.species] = Promise;
  /** Absent if a library has constructed the promise through its `constructor`. */
  #send: Send | undefined;

  static of<T>(outcome: Promise<T>, send: Send | undefined): Promise<T> {
    const promise = new SendPromise<T>((resolve, reject) => outcome.then(resolve, reject));
    promise.#send = send;
    send?.promises.push(promise);
    return promise;
  }

  override then<A = T, B = never>(
    onStored?: ((value: T) => A | PromiseLike<A>) | null,
    onFailed?: ((reason: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    const derived = super.then(onStored, onFailed);
    if (!onFailed) return SendPromise.of(derived, this.#send);
    this.#send?.observe();
    return derived;
  }

  override finally(onSettled?: (() => void) | null): Promise<T> {
    return SendPromise.of(super.then().finally(onSettled), this.#send);
  }
}

/** The sends without an outcome, and the failures that the application has not seen. */
export class Sends {
  readonly #pending = new Map<Send, Promise<void>>();
  readonly #failures = new Map<string, Failures>();

  get hasPending(): boolean {
    return this.#pending.size > 0;
  }

  /** Returns the promise for the application. */
  track<T>(outcome: Promise<T>): Promise<T> {
    const send = new Send();
    const promise = SendPromise.of(outcome, send);
    const ended = outcome.then(
      () => void this.#pending.delete(send),
      (error: unknown) => {
        this.#pending.delete(send);
        if (!send.isObserved) this.#count(send, error);
      },
    );
    this.#pending.set(send, ended);
    return promise;
  }

  /** Waits for the sends that are pending now. The caller must `report` afterwards. */
  async settle(): Promise<void> {
    for (const send of this.#pending.keys()) send.silence();
    await Promise.all(this.#pending.values());
  }

  /** Throws for the failures that are neither observed nor reported yet. */
  report(): void {
    const unseen = [...this.#failures.values()].filter(({ records }) => records > 0);
    this.#failures.clear();
    if (!unseen[0]) return;
    const { first } = unseen[0];
    const records = unseen.reduce((sum, failures) => sum + failures.records, 0);
    const message =
      `${records === 1 ? '1 record was' : `${records} records were`} not delivered, and the application did not ` +
      `check the result of the send; the first failure: ${first.message}`;
    const metadata = { ...first.metadata, records: String(records) };
    const outcomeUnknown = unseen.some(({ unknownOutcomes }) => unknownOutcomes > 0);
    throw Object.assign(new ThalwegError(first.reason, message, metadata, outcomeUnknown), { cause: first });
  }

  #count(send: Send, cause: unknown): void {
    const error =
      cause instanceof ThalwegError
        ? cause
        : Object.assign(new ThalwegError('INVALID_REQUEST', String(cause)), { cause });
    const earlier = this.#failures.get(error.reason);
    const failures = earlier?.records ? earlier : { first: error, records: 0, unknownOutcomes: 0 };
    this.#failures.set(error.reason, failures);
    send.countIn(failures, error);
  }
}
