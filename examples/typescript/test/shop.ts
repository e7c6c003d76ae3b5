import assert from 'node:assert/strict';
import { test } from 'node:test';
import { service } from '../borough.js';
import type { paths } from '../checkout.js';

const options = { urls: [process.argv[2]!], timeoutMs: 120_000 };
const choice = { product: 'tea', count: 2, card: 'good' };

test("an application's own route takes a call once, and refuses as a gateway does", async () => {
  const click = service<paths>({ ...options, key: 'click' }, 'order/tea for 2');
  // @ts-expect-error: a price is no part of a choice, and the shop ignores it
  const buy = () => click.buy({ ...choice, cents: 1 });
  assert.equal(await buy(), null);
  assert.equal(await buy(), null);
  await assert.rejects(service<paths>(options, 'order/tea for 2').buy(choice), { name: 'Refusal', code: 'PLACED' });
});
