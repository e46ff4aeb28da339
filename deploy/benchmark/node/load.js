// One measurement of a client for Node.js, with its default settings. ProgramRun starts it, and checks the records.
//   node load.js CLIENT BUILD BOOTSTRAP MODE TOPIC COUNT [FILE OF VALUES]
// Prints the seconds from the first record to the last, the number of handled records, and the sum of their digests.
import { readFileSync } from 'node:fs';

const BULK_RECORDS = 1_000;

const [name, build, bootstrap, mode, topic, total, file] = process.argv.slice(2);
const count = Number(total);

async function thalweg() {
  const { ThalwegClient } = await import(`${build}/client-sdk/node/target/src/index.js`);
  const client = new ThalwegClient({ bootstrap });
  const options = { group: topic, topics: [topic] };
  return {
    send: (values) => Promise.all(values.map((value) => client.send({ topic, value }))),
    read: (handle) => client[mode](options, async (record) => handle(record.value)),
    close: () => client.close(),
  };
}

/** Both libraries have this interface. Like Thalweg's, their producers are idempotent and wait for all replicas. */
async function kafka(library, wrap, producerOptions, consumerOptions, subscription) {
  const cluster = new library.Kafka(wrap({ brokers: bootstrap.split(','), logLevel: library.logLevel.ERROR }));
  const client = file
    ? cluster.producer({ ...wrap({ idempotent: true }), ...producerOptions })
    : cluster.consumer(wrap({ groupId: topic, ...consumerOptions }));
  await client.connect();
  return {
    send: (values) => client.send({ topic, messages: values.map((value) => ({ value })) }),
    async read(handle) {
      await client.subscribe({ topics: [topic], ...subscription });
      await client.run({ eachMessage: async ({ message }) => handle(message.value) });
    },
    close: () => client.disconnect(),
  };
}

const clients = {
  thalweg,
  kafkajs: async () => kafka((await import('kafkajs')).default, (options) => options, {}, {}, { fromBeginning: true }),
  // Without this setting, each single send would wait 5 ms for further records.
  confluent: async () =>
    kafka(
      (await import('@confluentinc/kafka-javascript')).default.KafkaJS,
      (kafkaJS) => ({ kafkaJS }),
      mode === 'send' ? { 'linger.ms': 0 } : {},
      { fromBeginning: true },
    ),
};

const client = await clients[name]();
let beginMillis;
let records = 0;
let sum = 0;
if (file) {
  const lines = readFileSync(file, 'utf8').trimEnd().split('\n');
  const values = lines.map((line) => Buffer.from(line));
  const step = mode === 'send' ? 1 : BULK_RECORDS;
  beginMillis = performance.now();
  while (records < count) {
    await client.send(Array.from({ length: Math.min(step, count - records) }, () => values[records++ % values.length]));
  }
} else {
  await new Promise((resolve, reject) => {
    const handle = (value) => {
      beginMillis ??= performance.now();
      sum += value.readInt32BE(8) + value.length;
      if (++records === count) resolve();
    };
    client.read(handle).then(undefined, reject);
  });
}
const seconds = (performance.now() - beginMillis) / 1_000;
await client.close();
console.log(seconds, records, sum);
