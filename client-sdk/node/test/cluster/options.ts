import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { ClientOptions } from '../../src/index.ts';

function variable(name: string): string {
  return process.env[name] ?? assert.fail(`${name} is missing: NodeClientIT starts the cluster and sets it`);
}

export const OPTIONS: ClientOptions = {
  bootstrap: variable('BOOTSTRAP'),
  tls: { ca: readFileSync(variable('CA_FILE'), 'utf8') },
  token: readFileSync(variable('TOKEN_FILE'), 'utf8'),
};
