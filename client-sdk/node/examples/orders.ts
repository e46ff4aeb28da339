import { ThalwegClient } from '@thalweg/client';

await using client = new ThalwegClient({ bootstrap: process.env.THALWEG_BOOTSTRAP ?? '127.0.0.1:7400' });
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void client.close());

const { topic, partition, offset } = await client.send({ topic: 'orders', key: 'c-42', value: 'an oar' });

for await (const record of client.read({ topic, partition, from: offset })) {
  console.log(`offset ${record.offset} has ${record.value}`);
  break;
}

await client.consume({ group: 'billing', topics: ['orders'] }, async (record) => {
  console.log(`billing ${record.key} for ${record.value}`);
});
