import { loadPackageDefinition } from '@grpc/grpc-js';
import { fromJSON } from '@grpc/proto-loader';
import type { ProtoGrpcType } from './generated/client.ts';
import { DESCRIPTORS } from './generated/descriptors.ts';

// The options are those with which package.json generates the types. A number cannot hold 64 bits.
const definition = fromJSON(JSON.parse(DESCRIPTORS), {
  longs: String,
  enums: String,
  defaults: true,
  oneofs: true,
});
const packages = loadPackageDefinition(definition) as unknown as ProtoGrpcType;

export const v1: ProtoGrpcType['thalweg']['v1'] = packages.thalweg.v1;
export const rpc: ProtoGrpcType['google']['rpc'] = packages.google.rpc;
