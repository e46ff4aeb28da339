// The steps of the class RoundTrip with KafkaJS.
import kafkajs from 'kafkajs';

const [bootstrap, topic, ...steps] = process.argv.slice(2);
const kafka = new kafkajs.Kafka({
  brokers: bootstrap.split(','),
  connectionTimeout: 30_000,
  logLevel: kafkajs.logLevel.WARN,
  logCreator: () => (entry) => console.error(JSON.stringify(entry.log)),
});

async function create() {
  const admin = kafka.admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic, numPartitions: 3, replicationFactor: 3 }] });
  await admin.disconnect();
}

async function write(codec) {
  const producer = kafka.producer({ idempotent: true });
  await producer.connect();
  await producer.send({
    topic,
    compression: { none: kafkajs.CompressionTypes.None, gzip: kafkajs.CompressionTypes.GZIP }[codec],
    messages: Array.from({ length: 100 }, (_, i) => ({
      key: `k${i}`,
      value: `${codec}-${i}-${'x'.repeat(100)}`,
      headers: { codec },
    })),
  });
  await producer.disconnect();
}

async function read(count) {
  const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 200 });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  let left = Number(count);
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.END_BATCH_PROCESS, () => left <= 0 && resolve());
    const eachMessage = async ({ message }) => {
      console.log(`${message.key} ${message.value} codec=${message.headers.codec}`);
      left--;
    };
    consumer.run({ eachMessage }).catch(reject);
  });
  await consumer.disconnect();
}

for (const step of steps) {
  const [name, argument] = step.split(':');
  await { create, write, read }[name](argument);
}
