import type { ServiceError } from '@grpc/grpc-js';
import { ATTEMPT_MILLIS, type Broker } from './broker.ts';
import { fromResult, fromStatus, ThalwegError } from './errors.ts';
import type { ProduceRequest } from './generated/thalweg/v1/ProduceRequest.ts';
import type { ProduceResponse__Output as Stored } from './generated/thalweg/v1/ProduceResponse.ts';

/** A leader detects duplicates among this many batches of a producer. */
const MAX_IN_FLIGHT = 16;

export interface Backlog {
  /** The batch after those in flight, if there is one. */
  next(): ProduceRequest | undefined;
  /** When the oldest batch in flight times out. */
  deadline(): number;
  /** The oldest batch in flight is stored. */
  stored(baseOffset: bigint): void;
}

/**
 * Sends the batches of one partition over a stream, which keeps their order, until all are stored or one fails. The
 * failure has an unknown outcome unless the broker has definitely rejected every batch that is still in flight.
 */
export async function pipeline(leader: Broker, backlog: Backlog): Promise<void> {
  const stream = leader.track(leader.produce.produceStream());
  let inFlight = 0;
  let failure: ThalwegError | undefined;
  let mayBeStored = false;
  let timer: NodeJS.Timeout | undefined;
  const timeOut = () => {
    failure ??= new ThalwegError('TIMED_OUT', `${leader.label}: no response to a batch`);
    stream.cancel();
  };
  const fill = (throttleMillis: number) => {
    for (let request; !failure && inFlight < MAX_IN_FLIGHT && (request = backlog.next()); inFlight++) {
      stream.write(request);
    }
    clearTimeout(timer);
    const millis = Math.min(ATTEMPT_MILLIS + throttleMillis, backlog.deadline() - performance.now());
    timer = setTimeout(timeOut, Math.max(0, millis));
    if (inFlight === 0) stream.end();
  };
  try {
    // The loop reports errors. This listener takes the one of a cancellation after it.
    stream.on('error', () => {});
    fill(0);
    for await (const response of stream as AsyncIterable<Stored>) {
      leader.silentChecks = 0;
      inFlight--;
      const error = response.error ? fromResult(response.error) : undefined;
      failure ??= error;
      if (failure) mayBeStored ||= error?.outcomeUnknown ?? true;
      else backlog.stored(BigInt(response.baseOffset));
      fill(response.throttleMillis);
    }
  } catch (error) {
    stream.cancel();
    if ('metadata' in Object(error)) failure ??= fromStatus(error as ServiceError, leader.label);
    else throw error;
  } finally {
    clearTimeout(timer);
  }
  if (inFlight > 0) failure ??= new ThalwegError('CONNECTION_LOST', `${leader.address} ended the stream`);
  if (failure) throw new ThalwegError(failure.reason, failure.message, failure.metadata, mayBeStored || inFlight > 0);
}
