// TypeScriptClientTest writes the certificates, and has Node.js trust tls/ca.crt.
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import dns from 'node:dns';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import * as https from 'node:https';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { test, type TestContext } from 'node:test';
import type { BoroughError } from '../borough.js';
import { losingProxy, probe, urls } from './fixtures.js';

const UNSENT = { name: 'BoroughError', code: 'NODE_UNREACHABLE', happened: 'no' };

async function listen(t: TestContext, server: Server): Promise<string> {
  server.on('connection', (socket: Socket) => t.after(() => socket.destroy()));
  t.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Returns a server that shows its own certificate, without that of an intermediate authority. */
function secure(name: string, options: https.ServerOptions = {}): https.Server {
  const cert = new X509Certificate(readFileSync(`tls/${name}.crt`)).toString();
  return https.createServer({ key: readFileSync(`tls/${name}.key`), cert, ...options },
    (_, response) => response.writeHead(204).end());
}

function withoutRetry(url: string): Promise<unknown> {
  return probe('unsent', { urls: [url], attemptMs: 120_000, onRetry: failure => assert.fail(failure.message) }).add(1);
}

/** Returns the failure of a call's first attempt, which must be one that is repeated. */
async function repeated(url: string): Promise<[code: string, happened: string]> {
  const [stop, failures] = [new AbortController(), new Array<BoroughError>()];
  const onRetry = (failure: BoroughError) => {
    failures.push(failure);
    stop.abort();
  };
  await assert.rejects(probe('unsent', { urls: [url], attemptMs: 120_000, signal: stop.signal, onRetry }).add(1),
    { code: 'ABORTED' });
  return [failures[0]!.code, failures[0]!.happened];
}

test('a certificate of the authority in NODE_EXTRA_CA_CERTS is accepted', async t => {
  assert.equal(await withoutRetry(await listen(t, secure('valid'))), null);
});

for (const [name, message] of Object.entries({ unknown: /UNABLE_TO_VERIFY/, 'self-signed': /SELF_SIGNED/,
  expired: /CERT_HAS_EXPIRED/, misnamed: /ALTNAME_INVALID/ })) {
  test(`the certificate ${name} fails a call at once`, async t => {
    await assert.rejects(withoutRetry(await listen(t, secure(name))), { ...UNSENT, message });
  });
}

test('TLS to a plain gateway, and a handshake that the server refuses, fail a call at once', async t => {
  const old = secure('valid', { minVersion: 'TLSv1', maxVersion: 'TLSv1.1' });
  const demanding = secure('valid', { requestCert: true, rejectUnauthorized: true, maxVersion: 'TLSv1.2' });
  for (const url of [urls[0]!.replace('http:', 'https:'), await listen(t, old), await listen(t, demanding)]) {
    await assert.rejects(withoutRetry(url), { ...UNSENT, message: /ERR_SSL_/ });
  }
});

test('a port that fetch blocks fails a call at once', async t => {
  const server = createServer(socket => socket.destroy());
  t.after(() => server.close());
  for (const port of [10080, 6697, 6669, 6668, 6667]) {
    if (await once(server.listen(port, '127.0.0.1'), 'listening').catch(() => false)) {
      return assert.rejects(withoutRetry(`http://127.0.0.1:${port}`), { ...UNSENT, message: /bad port/ });
    }
  }
  t.skip('these ports are in use');
});

test('a gateway with a bad certificate is tried once, and the others get the call', async t => {
  const [expired, unknown] = [await listen(t, secure('expired')), await listen(t, secure('self-signed'))];
  const failed: string[] = [];
  const options = { attemptMs: 120_000, onRetry: (_: unknown, url: string) => failed.push(url) };
  assert.equal(await probe('others', { ...options, urls: [expired, ...urls] }).add(1), 1);
  await assert.rejects(probe('others', { ...options, urls: [expired, unknown, expired] }).add(1), UNSENT);
  assert.deepEqual(failed, [expired, expired]);
});

test('a bad certificate does not hide an attempt that may have happened', async t => {
  const [expired, losing] = [await listen(t, secure('expired')), await losingProxy(t)];
  const [stop, failed] = [new AbortController(), new Array<string>()];
  const onRetry = (failure: BoroughError, url: string) =>
    failed.push(`${url} ${failure.happened}`) === 4 && stop.abort();
  await assert.rejects(probe('hidden', { urls: [losing, expired], attemptMs: 120_000, signal: stop.signal, onRetry })
    .add(1), { happened: 'maybe' });
  assert.deepEqual(failed, [losing, expired, losing, losing].map(url => `${url} maybe`));
});

test('a connection that is refused, or cut in its handshake, has not happened and is tried again', async t => {
  const cutting = createServer(socket => socket.once('data', () => socket.destroy()));
  const url = await listen(t, cutting);
  assert.deepEqual(await repeated(url), ['NODE_UNREACHABLE', 'no']);
  cutting.close();
  assert.deepEqual(await repeated(url), ['NODE_UNREACHABLE', 'no']);
});

test('a name that cannot be resolved has not happened, whatever the reason', async t => {
  t.mock.method(dns, 'lookup', (_name: string, _options: object, done: (error: Error) => void) =>
    setImmediate(done, Object.assign(new Error('getaddrinfo EAI_FAIL'), { code: 'EAI_FAIL', syscall: 'getaddrinfo' })));
  assert.deepEqual(await repeated(urls[0]!.replace('127.0.0.1', 'localhost')), ['NODE_UNREACHABLE', 'no']);
});

test('an error of TLS after the request may have happened', async t => {
  const server = secure('valid').removeAllListeners('request');
  server.on('connection', (raw: Socket) => server.on('request', () => raw.write('HTTP/1.1 500 Not Encrypted\r\n\r\n')));
  assert.deepEqual(await repeated(await listen(t, server)), ['CONNECTION_LOST', 'maybe']);
});

test('an address that is no text, or was changed to a bad one, is refused', async () => {
  const refused = { code: 'INVALID_ARGUMENT', happened: 'no', message: /^urls: / };
  assert.throws(() => probe('address', { urls: [new URL(urls[0]!) as never] }), refused);
  const changing = [...urls];
  const counter = probe('address', { urls: changing });
  changing.fill('no address');
  await assert.rejects(counter.add(1), refused);
});
