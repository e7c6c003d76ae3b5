import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { all, probe, proxy, streamTest } from './fixtures.js';

const LINES_TYPE = { 'Content-Type': 'application/x-ndjson' };

async function unwatched(name: string): Promise<void> {
  while (await probe(name).watchers() !== 0) {
    await setTimeout(20);
  }
}

streamTest('items arrive whole, also those that span chunks', async name => {
  for (const lines of [[], ['', 'a\nb', '€é'.repeat(100_000), 'last']]) {
    assert.deepEqual(await all(probe(name).lines(lines)), lines);
  }
});

streamTest("a table's scan arrives as rows", async name => {
  const rows = await all(probe(name).stored(['a', 'b']));
  assert.deepEqual(rows.map(row => [row.key, row.value]), [[0, 'a'], [1, 'b']]);
});

streamTest('bytes arrive as they are', async name => {
  assert.equal(Buffer.concat(await all(await probe(name).bytes(['a\n', 'é']))).toString(), 'a\né');
});

test("a stream outlasts its call's time", async t => {
  const url = await proxy(t, async (_, response) => {
    response.writeHead(200, LINES_TYPE).write('1\n');
    await setTimeout(1_500); // more than the attempt and its grace
    response.end('2\n');
  });
  assert.deepEqual(await all(await probe('slow', { urls: [url], attemptMs: 1 }).watch()), [1, 2]);
});

test('a cut stream is a failure', async () => {
  const items: unknown[] = [];
  await assert.rejects(all(probe('cut').cut([1, 2, 3]), items), { code: 'STREAM_BROKEN', happened: 'yes' });
  assert.deepEqual(items, [1, 2, 3].slice(0, items.length));
});

test('an unfinished last line is no item, also if a proxy ends the response', async t => {
  const url = await proxy(t, (_, response) => response.writeHead(200, LINES_TYPE).end('12\n34'));
  const items: unknown[] = [];
  await assert.rejects(all(await probe('partial', { urls: [url] }).watch(), items), { code: 'STREAM_BROKEN' });
  assert.deepEqual(items, [12]);
});

test('a stream is not taken for whole when a proxy cuts it after Connection: close', async t => {
  const url = await proxy(t, (request, response) =>
    response.writeHead(200, { ...LINES_TYPE, Connection: 'close' }).write('1\n', () => request.socket.end()));
  await assert.rejects(all(await probe('closed', { urls: [url] }).watch()), { code: 'STREAM_BROKEN' });
  const buffering = await proxy(t, (_, response) =>
    response.writeHead(200, { ...LINES_TYPE, Connection: 'close', 'Content-Length': 2 }).end('1\n'));
  assert.deepEqual(await all(await probe('closed', { urls: [buffering] }).watch()), [1]);
});

test('a line that is no JSON, or has no end, fails the stream', async t => {
  for (const text of ['{\n', 'x'.repeat(1_048_577)]) {
    const url = await proxy(t, (_, response) => response.writeHead(200, LINES_TYPE).write(text));
    await assert.rejects(all(await probe('bad', { urls: [url] }).watch()), { code: 'UNREADABLE_REPLY' });
  }
});

streamTest('leaving the loop cancels the stream at its actor', async name => {
  const counter = probe(name);
  const values = await counter.watch();
  await counter.add(7);
  assert.equal(await counter.watchers(), 1);
  for await (const value of values!) {
    assert.equal(value, 7);
    break;
  }
  await unwatched(name);
});

streamTest('a call is iterated without await, with its refusal and its cancellation', async name => {
  await assert.rejects(all(probe(name).lines([{} as string])), { name: 'Refusal' });
  const counter = probe(name);
  const call = counter.watch();
  await call;
  await counter.add(1);
  for await (const _ of call) {
    break;
  }
  await unwatched(name);
});

streamTest('return cancels a stream that was never read, and one that waits', async name => {
  const [unread, waiting] = [await probe(name).watch(), await probe(name).watch()];
  const next = waiting!.next();
  await Promise.all([unread!.return!(), waiting!.return!()]);
  assert.equal((await next).done, true);
  await unwatched(name);
});

streamTest('a signal fails a stream that waits, and cancels it', async name => {
  const stop = new AbortController();
  const items = all(await probe(name, { signal: stop.signal }).watch());
  stop.abort();
  await assert.rejects(items, { code: 'ABORTED', happened: 'yes' });
  await unwatched(name);
});
