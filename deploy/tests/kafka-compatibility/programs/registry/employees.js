// The steps of SchemaRegistryClientsIT with Confluent's or KafkaJS's registry client. KafkaJS carries the records.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
const { Kafka, logLevel } = require('kafkajs');
const [client, bootstrap, url, topic, format, directory, step] = process.argv.slice(2);
const kafka = new Kafka({ brokers: bootstrap.split(','), connectionTimeout: 30_000, logLevel: logLevel.NOTHING });
const subject = `${topic}-value`;
const text = (name) => readFileSync(`${directory}/${name}`, 'utf8');

function confluent() {
  const library = require('@confluentinc/schemaregistry');
  const { create, createFileRegistry, fromBinary } = require('@bufbuild/protobuf');
  const { FileDescriptorSetSchema } = require('@bufbuild/protobuf/wkt');
  const registry = new library.SchemaRegistryClient({ baseURLs: [url] });
  const prefix = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'Json' }[format];
  const serde = (kind, config) => new library[prefix + kind](registry, library.SerdeType.VALUE, config);
  const deserializer = serde('Deserializer', { validate: true });
  return {
    async encode(version, employee) {
      if (format === 'PROTOBUF') {
        const files = fromBinary(FileDescriptorSetSchema, readFileSync(`${directory}/v${version}.descriptors`));
        const type = createFileRegistry(files).getMessage('hr.Employee');
        const serializer = serde('Serializer', { autoRegisterSchemas: true });
        serializer.registry.add(type);
        return serializer.serialize(topic, create(type, employee));
      }
      await registry.register(subject, { schemaType: format, schema: text(`v${version}`) });
      registry.clearLatestCaches();
      return serde('Serializer', { useLatestVersion: true, validate: true }).serialize(topic, employee);
    },
    decode: (bytes) => deserializer.deserialize(topic, bytes),
  };
}

function kafkajs() {
  const { SchemaRegistry } = require('@kafkajs/confluent-schema-registry');
  const registry = new SchemaRegistry({ host: url });
  const references = format === 'PROTOBUF' ? [{ name: 'hr/address.proto', subject: 'hr/address.proto', version: 1 }] : [];
  return {
    async encode(version, employee) {
      const { id } = await registry.register({ type: format, schema: text(`v${version}`), references }, { subject });
      return registry.encode(id, employee);
    },
    decode: (bytes) => registry.decode(bytes),
  };
}

async function write({ encode }) {
  const address = { city: 'Zürich' };
  const values = [await encode(1, { name: 'Bo', address }), await encode(2, { name: 'Cy', address, team: 'ops' })];
  const producer = kafka.producer({ idempotent: true });
  await producer.connect();
  await producer.send({ topic, messages: values.map((value) => ({ value })) });
  await producer.disconnect();
  await encode(3, { name: 3, address }).catch((error) => console.log(error.message));
}

async function read({ decode }) {
  const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 200 });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  const values = [];
  await new Promise((resolve, reject) => {
    consumer.run({ eachMessage: async ({ message }) => values.push(message.value) === 4 && resolve() }).catch(reject);
  });
  await consumer.disconnect();
  for (const value of values) {
    const { name, address, team } = await decode(value);
    console.log(`${name},${address.city},${team ?? ''}`);
  }
}

await { write, read }[step]({ confluent, kafkajs }[client]());
