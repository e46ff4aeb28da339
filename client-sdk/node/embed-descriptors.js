// Compiles the .proto files into a module, so that the client reads no files and works in a bundle.
import { existsSync, writeFileSync } from 'node:fs';
import protobuf from 'protobufjs';

const DIRECTORIES = ['proto', '../../proto/src/main/proto'];

const root = new protobuf.Root();
root.resolvePath = (_, file) => DIRECTORIES.map((directory) => `${directory}/${file}`).find(existsSync) ?? file;
const json = JSON.stringify(root.loadSync('client.proto').toJSON());
writeFileSync('src/generated/descriptors.ts', `export const DESCRIPTORS: string =\n  ${JSON.stringify(json)};\n`);
