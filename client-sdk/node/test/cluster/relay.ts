// A member that copies the topic "in" to "out" until its input is closed.
import { ThalwegClient } from '../../src/index.ts';
import { OPTIONS } from './options.ts';

const client = new ThalwegClient({ ...OPTIONS, compression: 'lz4' });
process.stdin.resume().once('end', () => void client.close());

await client.consume({ group: 'relay', topics: ['in'], sessionTimeoutMillis: 120_000 }, ({ key, value }) =>
  client.send({ topic: 'out', key, value }),
);
