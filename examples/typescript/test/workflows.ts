import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BoroughError, result, service } from '../borough.js';
import type { paths as cart } from '../cart.js';
import type { paths } from '../delivery.js';
import { patient, proxy, urls } from './fixtures.js';

const parcel = { address: 'Mill Lane', grams: 500 };

/** Returns the last status of a run. An election cuts the stream, and the next one begins with the present status. */
async function end(name: string) {
  for (let round = 1; ; round++) {
    try {
      let last;
      for await (const status of service<paths>(patient, name).watch()) {
        last = status;
      }
      return last!;
    } catch (error) {
      if (round === 5 || !(error instanceof BoroughError) || error.code !== 'STREAM_BROKEN') {
        throw error;
      }
    }
  }
}

test('a run takes its input and a signal, and its stream ends with the typed result', async () => {
  const delivery = service<paths>(patient, 'delivery/signed');
  // @ts-expect-error: the input has the type that the interface gives to its parent
  await assert.rejects(delivery.start({ grams: 'many' }), { code: 'UNREADABLE_ARGUMENTS' });
  await delivery.start(parcel);
  // @ts-expect-error: the callback of steps is internal
  await assert.rejects(delivery.stepEnded(1, 1), { code: 'UNKNOWN_METHOD' });
  const [last] = await Promise.all([end('delivery/signed'), delivery.sign('Ada')]);

  assert.deepEqual([last.state, last.result?.parcel, last.result?.signature], ['SUCCEEDED', parcel, 'Ada']);
  assert.deepEqual(await delivery.status(), last);
  // @ts-expect-error: the states are a union of their names
  assert.ok(last.state !== 'DONE');
});

test('a cancelled run refuses its signal', async () => {
  const delivery = service<paths>(patient, 'delivery/cancelled');
  await delivery.start(parcel);
  await delivery.cancel();

  assert.equal((await end('delivery/cancelled')).state, 'CANCELLED');
  await assert.rejects(delivery.sign('Ada'), { name: 'Refusal', status: 409, code: 'RUN_ENDED' });
});

test('one call awaits a result beyond its attempts and a lost gateway', async t => {
  const delivery = service<paths>(patient, 'delivery/awaited');
  await delivery.start(parcel);
  const [send, lost] = [fetch, await proxy(t, request => request.socket.destroy())];
  let continued = 0;
  t.mock.method(globalThis, 'fetch', async (url: string, request: RequestInit) => {
    if (url.includes('&id=') && ++continued === 2) {
      await delivery.sign('Ada');
    }
    return send(url, request);
  });
  const receipt = await result<paths>({ ...patient, urls: [lost, ...urls], attemptMs: 300 }, 'delivery/awaited');

  assert.deepEqual([receipt?.parcel, receipt?.signature], [parcel, 'Ada']);
  // @ts-expect-error: the result has the type that the interface gives to its parent
  assert.equal(receipt?.state, undefined);
});

test('each gateway keeps a wait through the eviction of its actor', async () => {
  const delivery = service<paths>(patient, 'delivery/evicted');
  await delivery.start(parcel);
  const retries: string[] = [];
  const waits = urls.map(url => result<paths>(
    { ...patient, urls: [url], attemptMs: 120_000, onRetry: ({ code }) => retries.push(code) }, 'delivery/evicted'));
  for (let round = 0; round < 5; round++) {
    await delivery.status();
    await assert.rejects(delivery.jam(), { code: 'TURN_FAILED' });
  }
  await delivery.sign('Ada');

  assert.deepEqual([(await Promise.all(waits)).map(receipt => receipt?.signature), retries], [['Ada', 'Ada'], []]);
});

test('a wait ends with its signal, the failure of its run, or the lack of one', async () => {
  const name = 'delivery/given up';
  await assert.rejects(result<paths>(patient, name), { name: 'Refusal', status: 404, code: 'NO_RUN' });
  await service<paths>(patient, name).start(parcel);
  await assert.rejects(result<paths>({ ...patient, signal: AbortSignal.timeout(100) }, name), { code: 'ABORTED' });
  await service<paths>(patient, name).cancel();
  await assert.rejects(result<paths>(patient, name), { name: 'Refusal', status: 409, code: 'CANCELLED' });
  // @ts-expect-error: the service is no workflow
  await assert.rejects(result<cart>(patient, 'cart/plain'), { code: 'UNKNOWN_METHOD' });
});
