// The steps of the class RoundTrip with @platformatic/kafka.
import { Admin, Consumer, Producer, stringDeserializers, stringSerializers } from '@platformatic/kafka';

const [bootstrap, topic, ...steps] = process.argv.slice(2);
const cluster = { clientId: 'platformatic', bootstrapBrokers: bootstrap.split(','), connectTimeout: 30_000 };

async function create() {
  const admin = new Admin(cluster);
  await admin.createTopics({ topics: [topic], partitions: 3, replicas: 3 });
  await admin.close();
}

async function write(codec) {
  const producer = new Producer({ ...cluster, serializers: stringSerializers, idempotent: true, compression: codec });
  await producer.send({
    messages: Array.from({ length: 100 }, (_, i) => ({
      topic,
      key: `k${i}`,
      value: `${codec}-${i}-${'x'.repeat(100)}`,
      headers: { codec },
    })),
  });
  await producer.close();
}

async function read(count) {
  const consumer = new Consumer({ ...cluster, groupId: topic, deserializers: stringDeserializers, maxWaitTime: 200 });
  const stream = await consumer.consume({
    topics: [topic],
    mode: 'committed',
    fallbackMode: 'earliest',
    autocommit: false,
  });
  const last = new Map();
  let left = Number(count);
  for await (const message of stream) {
    console.log(`${message.key} ${message.value} codec=${message.headers.get('codec')}`);
    last.set(message.partition, message);
    if (--left === 0) {
      for (const each of last.values()) await each.commit();
      break;
    }
  }
  await consumer.close(true);
}

for (const step of steps) {
  const [name, argument] = step.split(':');
  await { create, write, read }[name](argument);
}
