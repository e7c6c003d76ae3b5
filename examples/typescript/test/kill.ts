import assert from 'node:assert/strict';
import { test } from 'node:test';
import { result, service, type BoroughError } from '../borough.js';
import type { paths } from '../delivery.js';
import { patient, probe, urls } from './fixtures.js';

const [doomed, pid] = [process.argv[2]!, Number(process.argv[3])];

test('1,000 additions count once each, and a run is awaited, while their gateway is killed', async t => {
  const delivery = service<paths>(patient, 'delivery/kill');
  await delivery.start({ address: 'Mill Lane', grams: 500 });
  const receipt = result<paths>({ ...patient, urls: [doomed, ...urls], attemptMs: 120_000 }, 'delivery/kill');
  const retries: { failure: BoroughError; url: string }[] = [];
  const counter = probe('kill', { urls: [doomed, ...urls], onRetry: (failure, url) => retries.push({ failure, url }) });

  // Until the kill all attempts go to the doomed gateway, also after an election. One of its replies dies
  // with it: at least one addition has taken effect, and its caller does not know.
  const sums: number[] = [];
  const send = fetch;
  let lostKey: string | null = null;
  let replayed = 0;
  t.mock.method(globalThis, 'fetch', async (url: string, request: RequestInit) => {
    const response = await send(lostKey === null ? doomed + url.slice(url.indexOf('/partitions')) : url, request);
    replayed += Number(response.headers.has('Borough-Replayed'));
    if (lostKey === null && sums.length >= 300 && response.ok) {
      lostKey = new Headers(request.headers).get('Idempotency-Key');
      process.kill(pid, 'SIGKILL');
      throw new TypeError('fetch failed');
    }
    return response;
  });

  await Promise.all(Array.from({ length: 20 }, async () => {
    for (let i = 0; i < 50; i++) {
      sums.push((await counter.add(1))!);
    }
  }));

  await delivery.sign('Ada');
  assert.equal((await receipt)?.signature, 'Ada');
  assert.equal(await counter.count(), 1_000);
  assert.deepEqual(sums.sort((one, other) => one - other), Array.from({ length: 1_000 }, (_, i) => i + 1));
  assert.ok(retries.some(({ failure }) => failure.key === lostKey && failure.happened === 'maybe'));
  assert.ok(replayed >= 1);
  t.diagnostic(`${retries.length} retries, ${retries.filter(({ url }) => url === doomed).length} of them after `
    + `attempts at the killed gateway; ${replayed} stored replies`);
});

test('a gateway that takes no connection has done nothing', async () => {
  const stop = new AbortController();
  const dead = probe('kill', { urls: [doomed], attemptMs: 120_000, signal: stop.signal,
    onRetry: failure => stop.abort(failure) });
  await assert.rejects(dead.add(1), (error: BoroughError) => {
    assert.deepEqual([error.happened, (error.cause as BoroughError).code], ['no', 'NODE_UNREACHABLE']);
    return true;
  });
});
