// Each test has a topic and a share group of the same name. NodeClientIT creates them, and the dead-letter topics.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { describe, test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { RejectRecord, ThalwegClient } from '../../src/index.ts';
import type { Outcome, QueueRecord, ReceiveOptions, ThalwegError } from '../../src/index.ts';
import { OPTIONS } from './options.ts';
import { startProxy } from './proxy.ts';

function open(t: TestContext, bootstrap = OPTIONS.bootstrap): ThalwegClient {
  const client = new ThalwegClient({ ...OPTIONS, bootstrap });
  t.after(() => client.close());
  return client;
}

const queue = (name: string) => ({ group: name, topics: [name] });

async function next(client: ThalwegClient, options: ReceiveOptions): Promise<QueueRecord> {
  const [record] = await client.receive({ waitMillis: 60_000, ...options });
  return record ?? assert.fail('no record was delivered');
}

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await sleep(10);
}

describe('queues', { concurrency: true }, () => {
  test('delivers a released record again, and not an accepted one', async (t) => {
    const client = open(t);
    const sent = await client.send({ topic: 'released', value: '', headers: { to: 'ada' }, timestamp: 1234 });

    const first = await next(client, queue('released'));
    await client.acknowledge(first, 'release', { delayMillis: 0 });
    const second = await next(client, queue('released'));
    await assert.rejects(client.acknowledge(first, 'renew'), { reason: 'LOCK_LOST' });
    await client.acknowledge(second, 'accept');

    assert.deepEqual(
      [first.partition, first.offset, first.key, first.value, first.headers, first.timestamp],
      [sent.partition, sent.offset, null, Buffer.alloc(0), [{ name: 'to', value: Buffer.from('ada') }], 1234],
    );
    assert.deepEqual([first.deliveryCount, second.deliveryCount], [1, 2]);
    await assert.rejects(client.acknowledge(second, 'release'), { reason: 'LOCK_LOST' });
  });

  test('retries failed records, with a limited number of handlers', async (t) => {
    const client = open(t);
    const values = Array.from({ length: 20 }, (_, number) => String(number));
    await Promise.all(values.map((value) => client.send({ topic: 'retried', value })));
    const done: string[] = [];
    let [running, maxRunning, errors] = [0, 0, 0];

    const worker = client.work({ ...queue('retried'), concurrency: 3, onError: () => errors++ }, async (record) => {
      maxRunning = Math.max(maxRunning, ++running);
      await until(() => maxRunning >= 3);
      running--;
      if (record.attempt === 1) throw new Error('database down');
      done.push(String(record.value));
    });
    await Promise.race([worker, until(() => done.length === values.length)]);
    await Promise.all([client.close(Infinity), worker]);

    assert.deepEqual([done.sort(), maxRunning, errors], [values.sort(), 3, values.length]);
  });

  test('renews the lock of a slow handler, also while it closes', async (t) => {
    const [client, other] = [open(t), open(t)];
    await client.send({ topic: 'slow', value: 'job' });
    let stolen: QueueRecord[] | undefined;
    let closed: Promise<void> | undefined;

    await client.work({ ...queue('slow'), lockMillis: 3_000 }, async () => {
      closed = client.close(Infinity);
      stolen = await other.receive({ ...queue('slow'), waitMillis: 4_000 });
    });
    await closed;

    assert.deepEqual(stolen, []);
  });

  test('tells the handler that its lock is lost, and does not accept its record', async (t) => {
    const client = open(t);
    await client.send({ topic: 'lost', value: 'job' });
    let reason: unknown;

    await client.work({ ...queue('lost'), lockMillis: 1_000, concurrency: 1 }, async (record, lockLost) => {
      await client.acknowledge(record, 'unlock').catch(() => {});
      if (!lockLost.aborted) await once(lockLost, 'abort');
      reason = lockLost.reason.reason;
      void client.close(Infinity);
    });

    assert.equal(reason, 'LOCK_LOST');
    assert.equal(String((await next(open(t), queue('lost'))).value), 'job');
  });

  test('lets the lock expire if the group forbids renewals', async (t) => {
    const client = open(t);
    await client.send({ topic: 'unrenewed', value: 'job' });
    let reason: unknown;

    await client.work({ ...queue('unrenewed'), lockMillis: 1_000, concurrency: 1 }, async (_, lockLost) => {
      await once(lockLost, 'abort');
      reason = lockLost.reason.reason;
      void client.close(Infinity);
    });

    assert.equal(reason, 'LOCK_LOST');
  });

  test('lets the lock expire during an outage, and then receives the record again', { timeout: 120_000 }, async (t) => {
    await open(t).send({ topic: 'outage', value: 'job' });
    const proxy = await startProxy(t, OPTIONS.bootstrap);
    const client = open(t, proxy.address);
    const lockMillis = 3_000;
    const reasons: unknown[] = [];

    await client.work({ ...queue('outage'), lockMillis, concurrency: 1 }, async (_, lockLost) => {
      if (reasons.length === 2) return void client.close(Infinity);
      // The first outage begins before any renewal, and the second after several.
      if (reasons.length === 1) await sleep(lockMillis);
      await proxy.cutDuring(() => sleep(2 * lockMillis, undefined, { signal: lockLost }).catch(() => {}));
      reasons.push(lockLost.reason?.reason);
      if (!lockLost.aborted) void client.close();
    });

    assert.deepEqual(reasons, ['LOCK_LOST', 'LOCK_LOST']);
  });

  test('handles records that may have crashed their workers one at a time', async (t) => {
    const client = open(t);
    const values = ['a', 'b', 'c', 'd'];
    await Promise.all(values.map((value) => client.send({ topic: 'suspects', value })));
    // With a delivery limit of 2, one expired lock makes a record suspect.
    const crashed = { ...queue('suspects'), lockMillis: 3_000, waitMillis: 60_000 };
    for (let left = values.length; left > 0;) left -= (await client.receive({ ...crashed, maxRecords: left })).length;
    const done: string[] = [];
    let [running, maxRunning] = [0, 0];

    await client.work(queue('suspects'), async (record) => {
      maxRunning = Math.max(maxRunning, ++running);
      await sleep(300);
      running--;
      if (done.push(record.suspect ? String(record.value) : '') === values.length) void client.close(Infinity);
    });

    assert.deepEqual([done.sort(), maxRunning], [values, 1]);
  });

  test('reports a lost lock that the handler ignores', async (t) => {
    const client = open(t);
    await client.send({ topic: 'ignored', value: 'job' });
    const reasons: string[] = [];
    const onError = (error: unknown) => reasons.push((error as ThalwegError).reason);

    await client.work({ ...queue('ignored'), lockMillis: 1_000, concurrency: 1, onError }, async (record, lockLost) => {
      await client.acknowledge(record, 'unlock').catch(() => {});
      await until(() => lockLost.aborted);
      void client.close(Infinity);
    });

    assert.deepEqual(reasons, ['LOCK_LOST']);
  });

  test('aborts a handler as soon as close times out', async (t) => {
    const client = open(t);
    await client.send({ topic: 'abandoned', value: 'job' });
    let reason: unknown;

    const worker = client.work({ ...queue('abandoned'), lockMillis: 600_000 }, async (_, lockLost) => {
      await client.close(10);
      reason = lockLost.reason?.reason;
    });

    await assert.rejects(worker, { reason: 'CLOSED' });
    assert.equal(reason, 'CLOSED');
  });

  test('describes a thrown value that is not an error', async (t) => {
    const client = open(t);
    const thrown = [{ code: 42 }, Object.create(null), undefined, 'text'];
    await Promise.all(thrown.map((_, index) => client.send({ topic: 'thrown', value: String(index) })));
    const messages = new Set<string>();

    await Promise.all([
      client.work(queue('thrown'), ({ value }) => Promise.reject(thrown[Number(value)])),
      client.work(queue('thrown.dead'), ({ headers }) => {
        messages.add(String(headers.find(({ name }) => name === 'thalweg.dead.message')?.value));
        if (messages.size === thrown.length) void client.close(Infinity);
      }),
    ]);

    assert.deepEqual([...messages].sort(), ['[Object: null prototype] {}', 'text', 'undefined', '{ code: 42 }']);
  });

  test('releases the record before it stops because onError throws', async (t) => {
    const client = open(t);
    await client.send({ topic: 'unlogged', value: 'job' });
    const options = { ...queue('unlogged'), lockMillis: 600_000, concurrency: 1 };

    const worker = client.work({ ...options, onError: () => assert.fail('no logger') }, () => assert.fail());

    await assert.rejects(worker, /no logger/);
    assert.equal((await next(client, options)).attempt, 2);
  });

  test('waits longer than the default back-off if failures would make a dead letter', async (t) => {
    const client = open(t);
    await client.send({ topic: 'patient', value: 'job' });
    const times: number[] = [];

    await client.work(queue('patient'), () => {
      if (times.push(performance.now()) === 1) throw new Error('database down');
      void client.close(Infinity);
    });

    assert.ok(Number(times[1]) - Number(times[0]) > 900, String(times));
  });

  test('makes a rejected record a dead letter', async (t) => {
    const client = open(t);
    await client.send({ topic: 'rejected', value: 'job' });

    const worker = client.work(queue('rejected'), () => Promise.reject(new RejectRecord('no such user')));
    const letter = await next(client, queue('rejected.dead'));
    await Promise.all([client.close(), worker]);

    assert.equal(String(letter.value), 'job');
    assert.match(String(letter.headers.find(({ name }) => name === 'thalweg.dead.message')?.value), /no such user/);
  });

  test('stops if it cannot reject a record, and refuses invalid arguments', async (t) => {
    const client = open(t);
    const kept = queue('kept');
    await Promise.all(['a', 'b'].map((value) => client.send({ topic: 'kept', value })));
    const record = await next(client, kept);
    const reject = () => Promise.reject(new RejectRecord());

    await assert.rejects(client.work(kept, reject), { reason: 'INVALID_REQUEST' });
    await assert.rejects(client.work(queue('missing'), reject), { reason: 'TOPIC_NOT_FOUND' });
    await assert.rejects(client.work({ ...kept, group: 'new', requireGroup: true }, reject), {
      reason: 'GROUP_NOT_FOUND',
    });
    await assert.rejects(client.work({ ...kept, concurrency: 0 }, reject), /concurrency must be/);
    await assert.rejects(client.receive({ ...kept, lockMillis: 2 ** 32 + 1 }), /lockMillis must be/);
    await assert.rejects(client.acknowledge(record, 'ack' as Outcome), /one of accept/);
  });
});
