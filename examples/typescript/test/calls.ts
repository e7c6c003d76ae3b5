import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { Refusal, service, type Options } from '../borough.js';
import type { paths } from '../probe.js';
import { patient, probe, proxy, urls } from './fixtures.js';

test('no, one and two arguments choose their method', async () => {
  const counter = probe('overloads');
  assert.deepEqual([await counter.add(2), await counter.add(3, 4), await counter.count()], [2, 14, 14]);
  assert.equal(await counter.reset(), null);
  assert.equal(await counter.count(), 0);
});

test('a list, a record, a map and a scalar are told apart in both directions', async () => {
  const echo = probe('forms');
  for (const list of [[], ['a'], ['a', 'b']]) {
    assert.deepEqual(await echo.list(list), list);
  }
  for (const map of [{}, { b: 1, a: 2 }, JSON.parse('{"__proto__":1}') as Record<string, number>]) {
    assert.deepEqual(await echo.map(map), map);
  }
  for (const text of ['', '{"a":1}', 'é😀\n']) {
    assert.equal(await echo.text(text), text);
  }
  const tree = { label: 'root', children: [{ label: 'leaf', children: [] }] };
  assert.deepEqual(await echo.tree(tree), tree);
  assert.deepEqual(await echo.standing({ cents: 5, type: 'Active' }), { type: 'Active', cents: 5 });
});

test('a name arrives as it is', async () => {
  for (const name of ['a/b//c/', '../x', '.', '%2F?#&+ \\', 'é😀']) {
    assert.equal(await probe(name, { urls: [`${urls[0]}/`] }).name(), `probe/${name}`);
  }
});

test('a name that a URL would change is refused', () => {
  for (const name of ['', '.', '..', 'probe/\ud800']) {
    assert.throws(() => service<paths>(patient, name), { code: 'NAME_INVALID', happened: 'no' });
  }
});

test('a bad option is named, and a token is not shown', () => {
  const bad: Partial<Options>[] = [{ urls: [] }, { urls: ['localhost:1'] }, { urls: ['http://a:secret@localhost'] },
    { urls: ['http://localhost?a'] }, { timeoutMs: 600_000 }, { attemptMs: 0 }, { attemptMs: NaN }, { key: '' },
    { key: 'é' }, { token: 'secret\n' }];
  for (const options of bad) {
    assert.throws(() => probe('options', options),
      { code: 'INVALID_ARGUMENT', message: new RegExp(`^${Object.keys(options)[0]}: (?!.*secret)`) });
  }
});

test('awaiting or printing a service calls nothing', async t => {
  const paths: string[] = [];
  const url = await proxy(t, (request, response) => {
    paths.push(request.url!.split('?')[0]!);
    response.writeHead(204).end();
  });
  const made = probe('quiet', { urls: [`${url}/prefix`], attemptMs: 120_000 });
  assert.equal(await Promise.resolve(made), made);
  assert.deepEqual([JSON.stringify(made), String(made), inspect(made)], ['{}', '[object Object]', 'Proxy({})']);
  await made.reset();
  assert.deepEqual(paths, ['/prefix/partitions/probe%2Fquiet/requests/reset']);
});

test("a refusal is not taken for Borough's error of the same code and status", async () => {
  await assert.rejects(probe('refusal').refuse(7), error => {
    assert.ok(error instanceof Refusal);
    assert.deepEqual([error.code, error.status, error.message, error.body],
      ['OVERLOADED', 503, 'not now', { number: 7 }]);
    return true;
  });
});

test('a wrong token is an error of Borough, and is not tried again', async () => {
  await assert.rejects(probe('token', { token: 'wrong', attemptMs: 120_000, onRetry: () => assert.fail() }).add(1),
    { name: 'BoroughError', code: 'UNAUTHORIZED', status: 401, happened: 'no' });
});
