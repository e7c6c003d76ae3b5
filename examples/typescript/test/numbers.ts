import assert from 'node:assert/strict';
import { test } from 'node:test';
import { all, probe, streamTest } from './fixtures.js';

const echo = probe('numbers');
const ROUNDED = { code: 'UNREADABLE_REPLY', happened: 'yes' };

test('a bigint is sent with all its digits', async () => {
  assert.equal(await echo.digits(-(2n ** 63n)), '-9223372036854775808');
  assert.equal(await echo.digits(Number.MAX_SAFE_INTEGER), '9007199254740991');
  assert.equal(await echo.real(BigInt(1e300)), 1e300);
  await assert.rejects(echo.digits(2n ** 63n), { code: 'UNREADABLE_ARGUMENTS' });
});

test('an argument that JSON would change is not sent', async () => {
  const circle = { children: new Array<object>() };
  circle.children.push(circle);
  const refused = { code: 'INVALID_ARGUMENT', happened: 'no', key: undefined };
  for (const value of [2 ** 53, -(2 ** 53), 1e300, NaN, Infinity, new Map(), new Date(), [undefined], () => 1,
    circle]) {
    await assert.rejects(echo.map({ a: value as number }), { ...refused, message: /^argument 1\.a/ });
  }
});

test('a result that would be rounded fails, and the error has its digits', async () => {
  const counter = probe('large');
  assert.equal(await counter.add(Number.MAX_SAFE_INTEGER), Number.MAX_SAFE_INTEGER);
  await assert.rejects(counter.add(2), { ...ROUNDED, body: '9007199254740993' });
  for (const n of ['-9007199254740992', '9007199254740993.0', '0.10000000000000001', '1.00000000000000000001',
    '2.1373303906659144E+25', '1E+400', '1E-400']) {
    await assert.rejects(echo.number(n), { ...ROUNDED, body: { n } });
  }
});

streamTest('an item that would be rounded fails its stream', async name => {
  const counter = probe(name);
  const [values, seen] = [await counter.watch(), new Array<unknown>()];
  await counter.add(1);
  await assert.rejects(counter.add(2n ** 53n), ROUNDED);
  await assert.rejects(all(values, seen), { ...ROUNDED, body: '9007199254740993' });
  assert.deepEqual(seen, [1]);
});

test("a refusal keeps its code, and its body's digits", async () => {
  await assert.rejects(echo.refuse(2n ** 53n + 1n), { name: 'Refusal', body: { number: '9007199254740993' } });
});

test('what a number holds is read, and digits in text stay text', async () => {
  for (const n of ['0', '12.30', '0.30000000000000004', '-1E+22', '1.5000000000000000000000']) {
    assert.deepEqual(await echo.number(n), { n: Number(n) });
  }
  const texts = ['9007199254740993', '\\', '9007199254740993', '" 1e999 \\"'];
  assert.deepEqual(await echo.list(texts), texts);
  assert.equal(await echo.decimal('0.10000000000000000001'), '0.10000000000000000001');
  assert.equal(await echo.real('NaN'), 'NaN');
});

test(`every double that Java writes is read, for the seed ${process.env['SEED']}`, async () => {
  assert.ok((await echo.reals(BigInt(process.env['SEED']!)))!.includes(2e23));
});
