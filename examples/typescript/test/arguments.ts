import assert from 'node:assert/strict';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { probe, proxy } from './fixtures.js';

const REFUSED = { name: 'BoroughError', code: 'INVALID_ARGUMENT', happened: 'no', key: undefined };

class Hidden {
  readonly #label: string;

  constructor(label: string) {
    this.#label = label;
  }

  get label(): string {
    return this.#label;
  }
}

class Leaf extends Hidden {
  toJSON() {
    return { children: [], label: this.label };
  }
}

class Plain {
  readonly label = 'plain';

  get length(): number {
    return this.label.length;
  }
}

const giving = (json: unknown) => ({ toJSON: () => json });

test('the service gets what toJSON returns, at any depth', async () => {
  const echo = probe('toJSON');
  assert.deepEqual(await echo.tree(new Leaf('a')), { label: 'a', children: [] });
  assert.deepEqual(await echo.tree({ children: [new Leaf('b')] }),
    { label: null, children: [{ label: 'b', children: [] }] });
  assert.equal(await echo.add(giving(2) as never, giving(3n) as never), 6);
});

test('an argument is sent as JSON.stringify writes it', async t => {
  const url = await proxy(t, async (request, response) => response.writeHead(200,
    { 'Content-Type': 'application/json' }).end(JSON.stringify([await text(request)])));
  const name = { toJSON: (key: string) => key };
  const values: unknown[] = [new Plain(), new (class {})(), Object.create(null), -0, '\ud800', { a: undefined },
    { [Symbol('a')]: 1 }, JSON.parse('{"__proto__":{"a":1}}'), { toJSON: 1 }, giving(null), giving(undefined),
    giving([new Leaf('a')]), giving({ toJSON: 1 }), name, [name], new URL('http://127.0.0.1/a'),
    Object.assign([1], giving('list')), Object.assign(new Map(), giving('map')), Object.assign(() => 1, giving('f'))];
  for (const value of values) {
    const argument = { a: 1, b: value };
    assert.equal(await probe('same', { urls: [url] }).map(argument as never), JSON.stringify(argument));
  }
});

test('half a surrogate pair is not replaced', async () => {
  assert.equal(await probe('halves').text('a\ud800b\udc00'), 'a\ud800b\udc00');
  await assert.rejects(probe('halves').map({ '\ud800': 1 }), { happened: 'no' });
});

test('an argument that would lose its content is not sent', async () => {
  const endless = { toJSON: (): unknown => [endless] };
  const values: unknown[] = [new Hidden('a'), Object.create({ label: 'a' }), new Date(0), new Date(NaN), new Set([1]),
    Object(1), Object('a'), Object(1n), new Uint8Array(1), Buffer.from('a'), new ArrayBuffer(1), /a/, new Error('a'),
    Promise.resolve(1), Symbol('a'), undefined, new Array(1), { a: () => 1 }, giving(undefined), giving(NaN),
    giving(2 ** 53), giving(new Map()), giving(new Leaf('a')), endless];
  for (const value of values) {
    for (const argument of [value, { children: [value] }]) {
      await assert.rejects(probe('lossy').tree(argument as never), { ...REFUSED, message: /^argument 1/ },
        inspect(argument));
    }
  }
});

test('a toJSON or a getter that throws is the cause of a refusal', async () => {
  const cause = new Error('not loaded');
  const fail = (): never => {
    throw cause;
  };
  for (const value of [{ toJSON: fail }, { get label() { return fail(); } }]) {
    await assert.rejects(probe('throwing').tree(value as never), { ...REFUSED, cause });
  }
});
