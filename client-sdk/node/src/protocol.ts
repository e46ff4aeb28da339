import { loadPackageDefinition } from '@grpc/grpc-js';
import { fromJSON, type MessageTypeDefinition } from '@grpc/proto-loader';
import type { ProtoGrpcType } from './generated/client.ts';
import { DESCRIPTORS } from './generated/descriptors.ts';

// The options are those with which package.json generates the types. A number cannot hold 64 bits.
const descriptors = JSON.parse(DESCRIPTORS);
const definition = fromJSON(descriptors, {
  longs: String,
  enums: String,
  defaults: true,
  oneofs: true,
});
const packages = loadPackageDefinition(definition) as unknown as ProtoGrpcType;

export const v1: ProtoGrpcType['thalweg']['v1'] = packages.thalweg.v1;
export const rpc: ProtoGrpcType['google']['rpc'] = packages.google.rpc;

interface StoredRecord {
  key?: Buffer;
  value?: Buffer;
  headers: { name?: string; value?: Buffer }[];
  createTimeDeltaMillis?: number;
}

const { RecordSet, Record, RecordHeader } = descriptors.nested.thalweg.nested.v1.nested;

/** Takes half the time of `v1.RecordSet`, because it creates no default values and no string for each time. */
export const storedRecords = fromJSON({ nested: { RecordSet, Record, RecordHeader } }, { longs: Number, arrays: true })
  .RecordSet as MessageTypeDefinition<object, { records: StoredRecord[] }>;
