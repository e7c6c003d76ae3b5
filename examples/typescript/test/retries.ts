import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { test } from 'node:test';
import type { BoroughError } from '../borough.js';
import { losingProxy, probe, proxy, urls } from './fixtures.js';

const JSON_TYPE = { 'Content-Type': 'application/json' };

test('a lost reply is fetched from the next gateway, which later calls then use', async t => {
  const [losing, failed] = [await losingProxy(t), new Array<string>()];
  const gateways = [losing, ...urls];
  const counter = () => probe('lost', { urls: gateways, attemptMs: 60_000, onRetry: (_, url) => failed.push(url) });
  assert.deepEqual([await counter().add(1), await counter().add(1), await counter().count()], [1, 2, 2]);
  assert.deepEqual(failed, [losing]);
});

test('a gateway that hangs in the head or in the body is left', async t => {
  const silent = await proxy(t, () => {});
  const halting = await proxy(t, (_, response) => response.writeHead(200, JSON_TYPE).write('[1'));
  const codes: string[] = [];
  const options = { urls: [silent, halting, ...urls], attemptMs: 1_000 };
  assert.equal(await probe('hanging', { ...options, onRetry: failure => codes.push(failure.code) }).add(5), 5);
  assert.deepEqual(codes.slice(0, 2), ['TIMEOUT', 'TIMEOUT']);
});

test("a caller's key makes one call of two, whatever the order of fields", async () => {
  const click = probe('key', { key: 'click 5' });
  assert.deepEqual([await click.add(1), await click.add(1), await probe('key').count()], [1, 1, 1]);
  await assert.rejects(click.add(2), { code: 'REQUEST_ID_REUSED', key: 'click 5' });
  const sorted = probe('key', { key: 'sorted' });
  assert.deepEqual([await sorted.addAll({ b: 1, a: 2 }), await sorted.addAll({ a: 2, b: 1 })], [4, 4]);
});

test('the key of a call that may have happened tells its outcome', async t => {
  const stop = new AbortController();
  const options = { urls: [await losingProxy(t)], attemptMs: 60_000, signal: stop.signal, onRetry: () => stop.abort() };
  const error = await probe('maybe', options).add(1).then(() => assert.fail(), (failure: BoroughError) => failure);
  assert.deepEqual([error.code, error.happened], ['ABORTED', 'maybe']);
  assert.deepEqual([await probe('maybe', { key: error.key }).add(1), await probe('maybe').count()], [1, 1]);
});

test('a rejection after a lost reply does not say that nothing has happened', async t => {
  const options = { urls: [await losingProxy(t), ...urls], token: 'wrong' };
  await assert.rejects(probe('doubt', options).add(1), { code: 'UNAUTHORIZED', happened: 'maybe' });
});

test("with a caller's key, which an earlier call may have had, only a refusal says that nothing happened", async t => {
  for (const [number, happened] of [[110, 'maybe'], [202, 'maybe'], [500, 'no']]) {
    const url = await proxy(t, (_, response) =>
      response.writeHead(400, { 'Retry-After': '600' }).end(JSON.stringify({ code: 'ANY', number })));
    await assert.rejects(probe('again', { urls: [url], key: 'earlier', attemptMs: 120_000 }).add(1), { happened });
  }
});

test('a repeated call whose reply had a stream says that it has happened', async t => {
  const options = { urls: [await losingProxy(t), ...urls], attemptMs: 60_000 };
  await assert.rejects(probe('had', options).addAndWatch(), { code: 'REPLY_HAD_STREAMS', happened: 'yes' });
  assert.equal(await probe('had').count(), 1);
});

test("an error's number decides whether the call is repeated, and whether it may have happened", async t => {
  const cases: [status: number, body: object | string, attempts: number, happened: string][] = [
    [400, { code: 'INVALID_ARGUMENT', number: 100 }, 1, 'no'],
    [429, { code: 'OVERLOADED', number: 202 }, 2, 'no'],
    [504, { code: 'READ_TIMEOUT', number: 208 }, 2, 'no'],
    [504, { code: 'CONNECTION_LOST', number: 302 }, 2, 'maybe'],
    [500, { code: 'HANDLER_FAILED', number: 303 }, 1, 'maybe'],
    [500, { code: 'STORAGE_FAILED', number: 401 }, 1, 'maybe'],
    [503, { code: 'NO_QUORUM', number: 500 }, 1, 'no'],
    [502, 'Bad Gateway', 2, 'maybe'],
    [307, '', 1, 'maybe'],
    [200, '<html>', 1, 'maybe']];
  for (const [status, body, attempts, happened] of cases) {
    const keys: unknown[] = [];
    const url = await proxy(t, (request, response) => keys.push(request.headers['idempotency-key']) > 1
      ? response.writeHead(400).end('{"code":"INVALID_ARGUMENT","number":100}')
      : response.writeHead(status, { Location: '/' }).end(typeof body === 'string' ? body : JSON.stringify(body)));
    await assert.rejects(probe('codes', { urls: [url], attemptMs: 120_000 }).add(1), { happened });
    assert.deepEqual(keys, Array(attempts).fill(keys[0]), JSON.stringify(body));
  }
});

test('attempts pause, and end at the deadline', async t => {
  let attempts = 0;
  const url = await proxy(t, request => {
    attempts++;
    request.socket.destroy();
  });
  await assert.rejects(probe('deadline', { urls: [url], timeoutMs: 600 }).add(1), { happened: 'maybe' });
  assert.ok(attempts <= 6, `${attempts} attempts`); // six pauses take at least 630 ms
});

test('no attempt follows when the computer has slept beyond the deadline', async t => {
  const now = Date.now;
  const url = await proxy(t, request => request.socket.destroy());
  const onRetry = () => t.mock.method(Date, 'now', () => now() + 600_000);
  await assert.rejects(probe('slept', { urls: [url, ...urls], onRetry }).add(1), { happened: 'maybe' });
  assert.equal(await probe('slept').count(), 0);
});

test('a Retry-After beyond the deadline ends the call', async t => {
  const url = await proxy(t, (_, response) =>
    response.writeHead(429, { 'Retry-After': '600' }).end('{"code":"OVERLOADED","number":202}'));
  await assert.rejects(probe('later', { urls: [url], attemptMs: 120_000, onRetry: () => assert.fail() }).add(1),
    { code: 'OVERLOADED', happened: 'no' });
});

test('a signal ends a call before and after it was sent, and keeps no listener', async t => {
  await assert.rejects(probe('abort', { signal: AbortSignal.abort('why') }).add(1),
    { code: 'ABORTED', happened: 'no', cause: 'why' });
  const stop = new AbortController();
  assert.equal(await probe('abort', { signal: stop.signal }).count(), 0);
  assert.deepEqual(getEventListeners(stop.signal, 'abort'), []);
  const url = await proxy(t, () => stop.abort());
  await assert.rejects(probe('abort', { urls: [url], attemptMs: 540_000, timeoutMs: 540_000, signal: stop.signal })
    .add(1), { code: 'ABORTED', happened: 'maybe' });
});
