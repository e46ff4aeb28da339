// Copies a topic in transactions with KafkaJS, and aborts the first attempt at every third batch. KafkaJS does not
// retry transactional requests, so after any error the program starts again with a new producer and consumer.
import kafkajs from 'kafkajs';

const MAX_SESSIONS = 50;
const PARTITIONS = 3;
const [bootstrap, source, target] = process.argv.slice(2);
const kafka = new kafkajs.Kafka({
  brokers: bootstrap.split(','),
  connectionTimeout: 30_000,
  logLevel: kafkajs.logLevel.WARN,
  logCreator: () => (entry) => console.error(JSON.stringify(entry.log)),
});
let batches = 0;

async function written(producer, batch) {
  const transaction = await producer.transaction();
  // One partition per call: if one broker fails, KafkaJS repeats its pending requests to others with new sequences.
  for (let partition = 0; partition < PARTITIONS; partition++) {
    const messages = batch.messages
      .filter(({ offset }) => Number(offset) % PARTITIONS === partition)
      .map(({ value }) => ({ partition, key: value, value }));
    if (messages.length > 0) {
      await transaction.send({ topic: target, messages });
    }
  }
  const partitions = [{ partition: batch.partition, offset: String(Number(batch.lastOffset()) + 1) }];
  await transaction.sendOffsets({ consumerGroupId: source, topics: [{ topic: source, partitions }] });
  return transaction;
}

async function copy(producer, batch) {
  if (batches++ % 3 === 0) {
    await (await written(producer, batch)).abort();
    console.log('aborted');
  }
  await (await written(producer, batch)).commit();
}

async function session(producer, consumer) {
  await producer.connect();
  // The first transaction initializes the id, which ends those of earlier sessions before their offsets are read.
  await (await producer.transaction()).abort();
  await consumer.connect();
  await consumer.subscribe({ topic: source, fromBeginning: true });
  await new Promise((_, reject) => {
    let work = Promise.resolve();
    consumer.on(consumer.events.CRASH, ({ payload }) => reject(payload.error));
    // A consumer that rejoins may read offsets before a commit has taken effect: KafkaJS lacks require_stable.
    const next = new Map();
    const eachBatch = async ({ batch }) => {
      if (Number(batch.firstOffset()) < (next.get(batch.partition) ?? 0)) {
        work = Promise.reject(new Error('the consumer went back'));
      }
      next.set(batch.partition, Number(batch.lastOffset()) + 1);
      work = work.then(() => copy(producer, batch));
      await work.catch(reject);
    };
    consumer.run({ autoCommit: false, eachBatch }).catch(reject);
  });
}

for (let sessions = 0; sessions < MAX_SESSIONS; sessions++) {
  const producer = kafka.producer({ transactionalId: source, idempotent: true, maxInFlightRequests: 1,
    retry: { retries: 5 } });
  const consumer = kafka.consumer({ groupId: source, maxWaitTimeInMs: 200, sessionTimeout: 6_000,
    heartbeatInterval: 1_000, retry: { restartOnFailure: async () => false } });
  await session(producer, consumer).catch((error) => console.log(`starting again after: ${error.message}`));
  await Promise.allSettled([consumer.disconnect(), producer.disconnect()]);
}
process.exit(1);
