// @grpc/proto-loader only generates the types. At run time it would build a descriptor of each, which slows the start.
import { makeClientConstructor, type MethodDefinition } from '@grpc/grpc-js';
import protobuf from 'protobufjs/light.js';
import type { ProtoGrpcType } from './generated/client.ts';
import { DESCRIPTORS } from './generated/descriptors.ts';

type V1 = ProtoGrpcType['thalweg']['v1'];
type Rpc = ProtoGrpcType['google']['rpc'];

/** Those with which package.json generates the types. A number cannot hold 64 bits. */
const OPTIONS = { longs: String, enums: String, defaults: true, oneofs: true };

const root = protobuf.Root.fromJSON(JSON.parse(DESCRIPTORS));

/** Replaces invalid UTF-8, so that the name of one header cannot make a whole batch unreadable. */
export class Reader extends protobuf.BufferReader {
  override stringVerify(): string {
    return this.string();
  }
}

export const v1 = Object.fromEntries(
  (root.lookup('thalweg.v1') as protobuf.Namespace).nestedArray
    .filter((each) => each instanceof protobuf.Service)
    .map((service) => [service.name, clientOf(service)]),
) as unknown as Pick<V1, Extract<keyof V1, `${string}Service`>>;

export const rpc = {
  Status: codecOf(root.lookupType('google.rpc.Status')),
  ErrorInfo: codecOf(root.lookupType('google.rpc.ErrorInfo')),
} as { [Name in keyof Rpc]: Pick<Rpc[Name], 'serialize' | 'deserialize'> };

/** Records skip the conversion to and from plain objects, which would copy each of them. */
export const RecordSet = root.lookupType('thalweg.v1.RecordSet');
export const StoredRecord = root.lookupType('thalweg.v1.Record');

function codecOf(type: protobuf.Type) {
  return {
    serialize: (message: object) => type.encode(type.fromObject(message)).finish() as Buffer,
    deserialize: (bytes: Buffer) => type.toObject(type.decode(new Reader(bytes)), OPTIONS),
  };
}

function clientOf(service: protobuf.Service) {
  const methods = service.methodsArray.map((method): [string, MethodDefinition<object, object>] => {
    const { name, requestStream = false, responseStream = false } = method;
    const request = codecOf(service.lookupType(method.requestType));
    const response = codecOf(service.lookupType(method.responseType));
    const definition = {
      path: `/${service.fullName.slice(1)}/${name}`,
      originalName: name.charAt(0).toLowerCase() + name.slice(1),
      requestStream,
      responseStream,
      requestSerialize: request.serialize,
      requestDeserialize: request.deserialize,
      responseSerialize: response.serialize,
      responseDeserialize: response.deserialize,
    };
    return [name, definition];
  });
  return makeClientConstructor(Object.fromEntries(methods), service.name);
}
