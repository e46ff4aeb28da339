import { status, type ServiceError } from '@grpc/grpc-js';
import { rpc } from './protocol.js';

const RETRIABLE = new Set([
  'BROKER_NOT_READY',
  'CONNECTION_LOST',
  'DISK_FULL',
  'LEADERSHIP_LOST',
  'LEASE_EXPIRED',
  'NO_METADATA_QUORUM',
  'NOT_COORDINATOR',
  'NOT_ENOUGH_REPLICAS',
  'NOT_LEADER',
  'NOT_METADATA_LEADER',
  'OFFSET_NOT_YET_AVAILABLE',
  'OVERLOADED',
  'STALE_LEADER_EPOCH',
  'STALE_VERSION',
  'TIMED_OUT',
]);
const INDEFINITE = new Set(['CONNECTION_LOST', 'INTERNAL', 'LEADERSHIP_LOST', 'TIMED_OUT', 'UNKNOWN']);
const BROKEN_CONNECTION = new Set([status.UNAVAILABLE, status.CANCELLED, status.INTERNAL]);
/** How gRPC reports that the `token` function threw, or returned an invalid token. */
const TOKEN_FUNCTION_FAILED = 'Getting metadata from plugin failed';

export class ThalwegError extends Error {
  override readonly name = 'ThalwegError';

  constructor(
    /** A name of docs/errors.md. Decide by it, never by the message. */
    readonly reason: string,
    message: string,
    readonly metadata: Readonly<Record<string, string>> = {},
    /** The request may have taken effect all the same. */
    readonly outcomeUnknown = INDEFINITE.has(reason),
  ) {
    super(message);
  }

  get retriable(): boolean {
    return RETRIABLE.has(this.reason);
  }
}

export function hasReason(error: unknown, ...reasons: string[]): boolean {
  return error instanceof ThalwegError && reasons.includes(error.reason);
}

export function isRetriable(error: unknown): boolean {
  return error instanceof ThalwegError && error.retriable;
}

/** A status without details is from gRPC itself, not from a broker. */
export function fromStatus(error: ServiceError, address: string): ThalwegError {
  const [bytes] = error.metadata.get('grpc-status-details-bin');
  const details = Buffer.isBuffer(bytes) ? rpc.Status.deserialize(bytes).details : [];
  const info = details.find((detail) => detail.typeUrl.endsWith('/google.rpc.ErrorInfo'));
  if (info) {
    const { reason, metadata } = rpc.ErrorInfo.deserialize(info.value);
    return new ThalwegError(reason, error.details, metadata);
  }
  const message = `${address}: ${error.details}`;
  if (error.code === status.DEADLINE_EXCEEDED) return new ThalwegError('TIMED_OUT', message);
  if (error.details.startsWith(TOKEN_FUNCTION_FAILED)) return new ThalwegError('UNAUTHENTICATED', message);
  return new ThalwegError(BROKEN_CONNECTION.has(error.code) ? 'CONNECTION_LOST' : 'UNKNOWN', message);
}
