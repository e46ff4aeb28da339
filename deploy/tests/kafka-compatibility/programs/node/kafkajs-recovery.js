// Situations in which KafkaJS depends on details of the broker. Prints the records that it reads after each.
import kafkajs from 'kafkajs';

const [bootstrap, topic] = process.argv.slice(2);
const kafka = new kafkajs.Kafka({
  brokers: bootstrap.split(','),
  connectionTimeout: 30_000,
  retry: { initialRetryTime: 100, retries: 10 },
  logLevel: kafkajs.logLevel.WARN,
  logCreator: () => (entry) => console.error(JSON.stringify(entry.log)),
});
const admin = kafka.admin();
const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 });

async function send(value) {
  const [result] = await producer.send({ topic, messages: [{ value }] });
  return result.baseOffset;
}

/** Reads in a group up to the record with that value. */
async function readUntil(last) {
  const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 200 });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  const values = [];
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.END_BATCH_PROCESS, () => values.includes(last) && resolve());
    consumer.run({ eachMessage: async ({ message }) => values.push(message.value.toString()) }).catch(reject);
  });
  await consumer.disconnect();
  return values.join(' ');
}

await admin.connect();
await producer.connect();

// The producer continues its sequence in a topic that does not know it.
await admin.createTopics({ topics: [{ topic, numPartitions: 1 }] });
await send('deleted');
await admin.deleteTopics({ topics: [topic] });
await admin.createTopics({ topics: [{ topic, numPartitions: 1 }] });
await send('a');
await send('b');
console.log(`recreated: ${await readUntil('b')}`);

// The committed offset is out of range, so the consumer commits -2.
await send('trimmed');
const offset = await send('c');
await admin.fetchTopicOffsets(topic); // loads the leaders, which the next call expects
await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset }] });
console.log(`trimmed: ${await readUntil('c')}`);

// At least one of three brokers receives 18 MB in one request.
const backlog = `${topic}-backlog`;
await admin.createTopics({ topics: [{ topic: backlog, numPartitions: 60, replicationFactor: 1 }] });
const messages = Array.from({ length: 60 }, (_, partition) => ({ partition, value: Buffer.alloc(900_000) }));
console.log(`backlog: ${(await producer.send({ topic: backlog, messages })).length}`);

await producer.disconnect();
await admin.deleteTopics({ topics: [backlog] });
await admin.disconnect();
