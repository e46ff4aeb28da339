// This client's driver for the scenarios of docs/other-languages.md#the-client-contract.
import { createInterface } from 'node:readline';
import { Serdes, ThalwegClient, type ThalwegError } from '../../src/index.ts';

type Arguments = [string, string, string, string, string];

const client = new ThalwegClient({ bootstrap: process.env.THALWEG_BOOTSTRAP ?? '' });
const members = new Map<string, { stop: () => void; release: () => void }>();

function keyOf(word: string) {
  const [type, text = ''] = word.split(':');
  if (type === '-') return undefined;
  if (type === 'text') return text;
  if (type === 'int64') return BigInt(text);
  return type === 'int32' ? Serdes.integers().serialize(Number(text)) : Buffer.from(text, 'hex');
}

function send(...[topic, key, value]: Arguments): void {
  client.send({ topic, key: keyOf(key), value }).then(
    ({ partition, offset }) => console.log(`sent ${topic} ${value} ${partition} ${offset}`),
    (error: ThalwegError) => console.log(`failed ${topic} ${value} ${error.reason}`),
  );
}

function consume(...[member, group, topic, sessionMillis, behavior]: Arguments): void {
  const stopped = new AbortController();
  const released = new Promise<void>((release) => members.set(member, { stop: () => stopped.abort(), release }));
  const options = { group, topics: [topic], sessionTimeoutMillis: Number(sessionMillis), signal: stopped.signal };
  client
    .consume(options, async ({ value }) => {
      if (behavior.startsWith('block:')) {
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, Number(behavior.slice('block:'.length)));
      } else if (behavior === `hold:${value}`) {
        console.log(`holding ${member}`);
        await released;
      } else if (behavior === `throw:${value}`) throw new Error('the handler fails on purpose');
      console.log(`handled ${member} ${value}`);
    })
    .then(
      () => console.log(`stopped ${member}`),
      (error: unknown) => console.log(`crashed ${member} ${error}`),
    );
}

async function close(): Promise<void> {
  console.log('closing');
  await client.close(60_000);
  process.exit(0);
}

process.once('SIGTERM', close);
for await (const line of createInterface({ input: process.stdin })) {
  const [command, ...words] = line.split(' ') as [string, ...Arguments];
  if (command === 'send') send(...words);
  else if (command === 'consume') consume(...words);
  else if (command === 'release' || command === 'stop') members.get(words[0])?.[command]();
  else if (command === 'echo') console.log(line);
  else throw new Error(`unknown command: ${command}`);
}
await close();
