import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BoroughError, service } from '../borough.js';
import type { paths } from '../delivery.js';
import { patient } from './fixtures.js';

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
