// Calls Borough's services through their HTTP gateways, from Node.js 20 or a browser. Copy this file into your project.
// The types come from `openapi-typescript`; docs/guide/typescript.md shows how.

/** Where calls go, and how long they may take. */
export interface Options {
  /** The gateways. Services that share this array also share which gateway has answered last. */
  readonly urls: readonly string[];
  /** Sent as `Authorization: Bearer`. */
  readonly token?: string | undefined;
  /** The `Idempotency-Key` of each call, in printable ASCII. By default each call has a random one. */
  readonly key?: string | undefined;
  /** Ends calls and their streams with `ABORTED`. It does not undo a call. */
  readonly signal?: AbortSignal | undefined;
  /** The time for all attempts of a call: 30 seconds by default, at most nine minutes. A stream may last longer. */
  readonly timeoutMs?: number | undefined;
  /** The time that a gateway gets for one attempt: 5 seconds by default. */
  readonly attemptMs?: number | undefined;
  /** Hears of each failed attempt that is to be repeated. It must not throw. */
  readonly onRetry?: ((failure: BoroughError, url: string) => void) | undefined;
}

/** Whether a call that failed has taken effect. */
export type Happened = 'no' | 'maybe' | 'yes';

/** What is known of a failure, besides its message. */
export interface Details {
  /** The name of one of Borough's errors, `ABORTED`, `BAD_RESPONSE`, or the service's own code in a `Refusal`. */
  readonly code: string;
  /** Holds for all attempts of the call. After "maybe", repeat the call with `key` to learn its outcome. */
  readonly happened: Happened;
  /** The call's `Idempotency-Key`, if the call was sent. */
  readonly key?: string | undefined;
  /** The status of the response that reported the failure. */
  readonly status?: number | undefined;
  /** A refusal's body, or a reply that would be rounded. Numbers that a `number` cannot hold are strings here. */
  readonly body?: unknown;
  readonly cause?: unknown;
}

/** The failure of a call or of its stream. */
export class BoroughError extends Error implements Details {
  override readonly name: string = 'BoroughError';
  readonly code: string;
  readonly happened: Happened;
  readonly key: string | undefined;
  readonly status: number | undefined;
  readonly body: unknown;

  constructor(message: string, details: Details) {
    super(message, details.cause === undefined ? {} : { cause: details.cause });
    this.code = details.code;
    this.happened = details.happened;
    this.key = details.key;
    this.status = details.status;
    this.body = details.body;
  }
}

/** The service has refused the call with a code of its own, by a `HandlerException`. */
export class Refusal extends BoroughError {
  override readonly name: string = 'Refusal';
  declare readonly status: number;
  declare readonly body: Readonly<Record<string, unknown>> | undefined;
}

/** The methods of a service, by the `paths` that `openapi-typescript` has made of its document. */
export type Service<Paths> = {
  readonly [Path in keyof Paths as MethodName<Path>]: Paths[Path] extends { post: infer Operation }
    ? (...args: Arguments<Operation>) => Call<Result<Operation>> : never;
};

/** A call that returns a stream can be iterated at once. Awaiting it first tells when the stream is open. */
type Call<Value> = Promise<Value> & ([Extract<Value, AsyncIterable<unknown>>] extends [never] ? unknown
  : AsyncIterable<Value extends AsyncIterable<infer Item> ? Item : never>);

type MethodName<Path> =
  Path extends `/partitions/{partition}/requests/${infer Name}` ? Exclude<Name, 'then' | 'toJSON' | keyof Object>
  : never;

type Arguments<Operation> =
  | (Operation extends { requestBody: object } ? never : [])
  | (Operation extends { requestBody?: infer Body } ? Tuple<Body> : never);

type Tuple<Body> = Body extends { content: { 'application/json': infer Json } } ? Spread<Sendable<Json>> : never;

type Spread<Json> = Json extends readonly unknown[] ? Json : [Json];

/** A `bigint` may stand for any number. */
type Sendable<T> = T extends number ? T | bigint : T extends object ? { readonly [K in keyof T]: Sendable<T[K]> } : T;

type Result<Operation> = Operation extends { responses: infer Responses }
  ? (Responses extends { 200: { content: infer Content } } ? Reply<Content> : never)
    | (204 extends keyof Responses ? null : never)
  : never;

type Reply<Content> =
  Content extends { 'application/x-ndjson': infer Item } ? AsyncIterableIterator<Item>
  : Content extends { 'application/octet-stream': unknown } ? AsyncIterableIterator<Uint8Array>
  : Content extends { 'application/json': infer Json } ? Unwrapped<Json> : never;

type Unwrapped<Json> = Json extends readonly (infer Value)[] ? Value : Json;

const MAX_TIMEOUT_MS = 540_000; // a minute less than a reply is stored, so that no repetition runs again
const GRACE_MS = 1_000; // a gateway reports its own timeout within half of this, and knows more about the outcome
const MAX_LINE_CHARS = 1_048_576;
const MAX_DEPTH = 500;
const HEADER_VALUE = /^[!-~]([ -~]*[!-~])?$/;
// Node.js's codes for a certificate that either side has rejected, and OpenSSL's for a peer that does not fit.
const CERTIFICATE_ERROR = /CERT|CRL|UNKNOWN_CA|^(UNABLE_TO_|INVALID_CA|INVALID_PURPOSE|PATH_LENGTH_|HOSTNAME_MISMATCH)/;
const PROTOCOL_ERROR = /^ERR_SSL_(?!.*(INTERNAL_ERROR|EOF|BAD_RECORD_MAC))/;

const preferredGateways = new WeakMap<readonly string[], number>();

/** What Node.js 20.16 or newer has met while it connected. The same codes can also follow a request. */
const connectErrors = new WeakSet<object>();
(globalThis as unknown as NodeGlobals).process?.getBuiltinModule?.('node:diagnostics_channel')
  ?.subscribe('undici:client:connectError', ({ error }) => connectErrors.add(Object(error)));

interface NodeGlobals {
  readonly process?: {
    getBuiltinModule?(name: string): { subscribe(name: string, on: (event: { error: unknown }) => void): void };
  };
}

/**
 * Returns the service of a partition. It holds no connection, so make another one for a call with other options.
 *
 * @throws BoroughError if an option or the name is invalid
 */
export function service<Paths>(options: Options, partition: string): Service<Paths> {
  const settings = checked(options);
  const path = `/partitions/${segment(partition)}/requests/`;
  const method = (name: string) => (...args: unknown[]) => {
    const result = (async () => call(checked(settings), path + segment(name), bodyOf(args)))();
    return Object.assign(result, {
      async* [Symbol.asyncIterator]() {
        yield* (await result ?? []) as AsyncIterable<unknown>;
      },
    });
  };
  return new Proxy({}, {
    // `await`, `JSON.stringify` and `String` look for methods, and must not call the service.
    get: (target, name) => typeof name === 'symbol' || name === 'then' || name === 'toJSON' || name in target
      ? Reflect.get(target, name) : method(name),
  }) as Service<Paths>;
}

/** What the method of a workflow returns, by the `paths` of its service. */
export type RunResult<Paths extends WorkflowPaths> =
  NonNullable<Result<Paths[StatusPath]['post']>> extends { result?: infer Value } ? Exclude<Value, undefined> | null
  : never;

type StatusPath = '/partitions/{partition}/requests/status';

type WorkflowPaths = Record<StatusPath | '/partitions/{partition}/requests/watch', { post: unknown }>;

/**
 * Awaits the result of a workflow's run that has been started. A failed or cancelled run is a `Refusal`. The wait lasts
 * as long as the run, unless `signal` ends it: `timeoutMs` limits only the time without an answer from the run.
 */
export async function result<Paths extends WorkflowPaths>(options: Options,
    partition: string): Promise<RunResult<Paths>> {
  const [settings, path] = [checked(options), `/partitions/${segment(partition)}/run/result`];
  let answer = await call(settings, path, null, 'GET');
  while (answer instanceof OpenRun) {
    answer = await call(settings, path, null, 'GET', `&id=${encodeURIComponent(answer.id)}`);
  }
  return answer as RunResult<Paths>;
}

/** Stands for the result of a run that has outlasted an attempt. Its id keeps a later run from answering instead. */
class OpenRun {
  readonly id: string;

  constructor(id: string) {
    this.id = id;
  }
}

type Settings = Options & { readonly timeoutMs: number; readonly attemptMs: number };

function checked(options: Options): Settings {
  const { urls, timeoutMs = 30_000, attemptMs = 5_000 } = options;
  if (!Array.isArray(urls) || urls.length === 0 || !Array.from(urls).every(isGateway)) {
    throw invalid('urls: must be one or more http or https addresses, without credentials or a query');
  }
  for (const [name, ms] of Object.entries({ timeoutMs, attemptMs })) {
    if (!Number.isInteger(ms) || ms < 1 || ms > MAX_TIMEOUT_MS) {
      throw invalid(`${name}: ${ms} is not within 1 to ${MAX_TIMEOUT_MS}`);
    }
  }
  for (const name of ['token', 'key'] as const) {
    const value = options[name];
    if (value !== undefined && (typeof value !== 'string' || !HEADER_VALUE.test(value))) {
      throw invalid(`${name}: must be printable ASCII, and not begin or end with a blank`);
    }
  }
  return { ...options, timeoutMs, attemptMs };
}

function isGateway(url: unknown): boolean {
  try {
    return typeof url === 'string' && new URL(url).host !== '' && /^https?:\/\/[^/@?#\s]+(\/[^?#\s]*)?$/i.test(url);
  } catch {
    return false;
  }
}

function segment(name: string): string {
  // `fetch` resolves dots, also encoded ones. Half a surrogate pair has no UTF-8.
  if (typeof name !== 'string' || /^\.{0,2}$|\p{Surrogate}/u.test(name)) {
    throw new BoroughError(`the name ${JSON.stringify(name)} cannot be part of a URL`,
      { code: 'NAME_INVALID', happened: 'no' });
  }
  return encodeURIComponent(name);
}

function invalid(message: string, cause?: unknown): BoroughError {
  return new BoroughError(message, { code: 'INVALID_ARGUMENT', happened: 'no', cause });
}

/** An attempt that has failed. It is repeated if it has `retryAfterMs`. */
interface Failure extends Details {
  readonly message: string;
  readonly refused?: boolean;
  /** Each further attempt at this gateway would fail alike. */
  readonly lasting?: boolean;
  readonly retryAfterMs?: number | undefined;
}

type Outcome = { readonly result: unknown } | Failure;

async function call(settings: Settings, path: string, body: string | null, method: 'POST' | 'GET' = 'POST',
    query = ''): Promise<unknown> {
  const { urls, token, signal, timeoutMs, attemptMs } = settings;
  const key = settings.key ?? crypto.getRandomValues(new Uint32Array(4)).join('-');
  const headers = {
    'Idempotency-Key': key,
    ...body !== null && { 'Content-Type': 'application/json' },
    ...token !== undefined && { Authorization: `Bearer ${token}` },
  };
  // A browser's cache would hold a GET back while an equal one waits.
  const request = { method, headers, body, redirect: 'manual',
    ...method === 'GET' && { cache: 'no-store' } as const } as const;
  // The wall clock may be set back, and the other clock stands still while a computer sleeps.
  const [wallStart, start] = [Date.now(), performance.now()];
  const remainingMs = () => Math.floor(timeoutMs - Math.max(Date.now() - wallStart, performance.now() - start));
  let unknown = false; // a later refusal settles nothing: the earlier attempt may still be on its way
  const errorOf = (failure: Failure) => {
    // An earlier call may have had the caller's key. Only a refusal shows that the service has no reply for it.
    const doubted = failure.happened === 'no' && (unknown || settings.key !== undefined && !failure.refused);
    return new (failure.refused ? Refusal : BoroughError)(failure.message,
      { ...failure, key, happened: doubted ? 'maybe' : failure.happened });
  };

  const unusable = new Set<string>();
  let gateway = preferredGateways.get(urls) ?? 0;
  for (let count = 0, leftMs = timeoutMs; !signal?.aborted; count++) {
    const url = urls[gateway % urls.length]!;
    const limitMs = Math.min(attemptMs, leftMs);
    const outcome = await attempt(`${url.replace(/\/+$/, '')}${path}?timeoutMs=${limitMs}${query}`,
      request, limitMs + GRACE_MS, signal, errorOf);
    if ('result' in outcome) {
      return outcome.result;
    }
    const error = errorOf(outcome);
    if (outcome.lasting) {
      unusable.add(url);
    }
    if (outcome.retryAfterMs === undefined || urls.every(each => unusable.has(each))) {
      throw error;
    }
    unknown ||= outcome.happened === 'maybe';
    do {
      gateway = (gateway + 1) % urls.length;
    } while (unusable.has(urls[gateway]!));
    preferredGateways.set(urls, gateway);
    const waitMs = outcome.retryAfterMs + Math.min(20 * 2 ** count, 1_000) * (0.5 + Math.random() / 2);
    if (waitMs >= remainingMs()) {
      throw error;
    }
    settings.onRetry?.(error, url);
    await sleep(waitMs, signal);
    if ((leftMs = remainingMs()) < 1) {
      throw error;
    }
  }
  throw errorOf(aborted(signal, 'no'));
}

function aborted(signal: AbortSignal, happened: Happened): Failure {
  return { code: 'ABORTED', message: 'the caller has aborted the call', happened, cause: signal.reason };
}

function sleep(ms: number, signal: AbortSignal | undefined): Promise<void> {
  return new Promise(resolve => {
    const wake = () => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', wake);
      resolve();
    };
    const timer = setTimeout(wake, signal?.aborted ? 0 : ms);
    signal?.addEventListener('abort', wake);
  });
}

async function attempt(url: string, request: RequestInit, limitMs: number, signal: AbortSignal | undefined,
    errorOf: (failure: Failure) => BoroughError): Promise<Outcome> {
  const connection = new AbortController();
  const close = () => {
    signal?.removeEventListener('abort', close);
    connection.abort();
  };
  signal?.addEventListener('abort', close);
  const timer = setTimeout(close, limitMs);
  let streams = false;
  try {
    const response = await fetch(url, { ...request, signal: connection.signal });
    const type = response.headers.get('Content-Type')?.split(';')[0];
    if (response.status === 200 && (type === 'application/x-ndjson' || type === 'application/octet-stream')) {
      streams = true;
      const chunks = chunksOf(response.body!.getReader(), response.headers);
      return { result: stream<unknown>(type === 'application/x-ndjson' ? itemsOf(chunks) : chunks, close, signal,
        errorOf) };
    }
    const text = await response.text();
    const id: unknown = response.status === 202 && request.method === 'GET' && Object(decode(text).value).id;
    return typeof id === 'string' ? { result: new OpenRun(id) } : response.status === 204 ? { result: null }
      : response.status === 200 && type === 'application/json' ? replyOf(text) : failureOf(response, text);
  } catch (cause) {
    return signal?.aborted ? aborted(signal, 'maybe') : lost(new URL(url).origin, connection.signal.aborted, cause);
  } finally {
    clearTimeout(timer);
    if (!streams) {
      signal?.removeEventListener('abort', close);
    }
  }
}

/** The cause of a failed `fetch` in Node.js. A browser has none, and so never says that a request was not sent. */
interface Reason {
  readonly code?: unknown;
  readonly message?: string;
  readonly syscall?: string;
  /** One for each address of the host. */
  readonly errors?: readonly Reason[];
}

function lost(gateway: string, late: boolean, cause: unknown): Failure {
  const reason: Reason = Object(Object(cause).cause);
  const name = String(reason.code ?? '');
  const lasting = reason.message === 'bad port' || CERTIFICATE_ERROR.test(name)
    || connectErrors.has(reason) && PROTOCOL_ERROR.test(name);
  if (lasting || connectErrors.has(reason) || (reason.errors ?? [reason]).every(isUnconnected)) {
    const message = `${gateway} cannot be reached: ${[name, reason.message?.trim()].filter(Boolean).join(': ')}`;
    return { code: 'NODE_UNREACHABLE', message, happened: 'no', cause, retryAfterMs: 0, lasting };
  }
  const [code, what] = late ? ['TIMEOUT', 'has not answered in time']
    : ['CONNECTION_LOST', 'was lost before it answered'];
  return { code, message: `${gateway} ${what}`, happened: 'maybe', cause, retryAfterMs: 0 };
}

function isUnconnected({ code, syscall }: Reason): boolean {
  return syscall === 'connect' || syscall === 'getaddrinfo'
    || ['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN', 'UND_ERR_CONNECT_TIMEOUT'].includes(String(code));
}

/** Reads a result: an object as it is, and any other value in an array of one. */
function replyOf(text: string): Outcome {
  const json = decode(text);
  const result: unknown = Array.isArray(json.value) ? json.value[0] : json.value;
  return json.problem === undefined ? { result } : unreadable(json.problem, result);
}

function unreadable(problem: string, body?: unknown): Failure {
  return { code: 'UNREADABLE_REPLY', message: `the call has run, but its reply ${problem}`, happened: 'yes', body };
}

/** Reads an error, whose number says what to do: see docs/reference/errors.md. */
function failureOf({ status, headers }: Response, text: string): Failure {
  const { code, number, message, body } = Object(decode(text).value) as Record<string, unknown>;
  const retryAfterMs = 1_000 * Number(/^\d+$/.exec(headers.get('Retry-After') ?? '') ?? 0);
  if (typeof code !== 'string' || typeof number !== 'number') { // a proxy has answered
    return { code: 'BAD_RESPONSE', message: `a response with the status ${status} is not Borough's`, status,
      happened: 'maybe', retryAfterMs: [408, 429, 502, 503, 504].includes(status) ? retryAfterMs : undefined };
  }
  const refused = number === 500;
  const happened = refused ? 'no' : ['REPLY_HAD_STREAMS', 'ERASED', 'UNREADABLE_REPLY'].includes(code) ? 'yes'
    : number < 300 ? 'no' : 'maybe';
  const passes = number >= 200 && number <= 302; // nothing has happened, or the answer was lost
  return { code, message: String(message ?? code), status, body, happened, refused,
    retryAfterMs: passes ? retryAfterMs : undefined };
}

/** Gives a stream's failures their codes, and closes its connection however the caller leaves it. */
function stream<T>(source: AsyncIterator<T | Unreadable>, close: () => void, signal: AbortSignal | undefined,
    errorOf: (failure: Failure) => BoroughError): AsyncIterableIterator<T> {
  let ended = false;
  const end = (): IteratorResult<T> => {
    ended = true;
    close();
    return { done: true, value: undefined };
  };
  return {
    [Symbol.asyncIterator]() {
      return this;
    },
    return: async () => end(),
    async next() {
      let failure: Failure;
      try {
        const item = ended ? end() : await source.next();
        signal?.throwIfAborted();
        if (item.done) {
          return end();
        } else if (!(item.value instanceof Unreadable)) {
          return { done: false, value: item.value };
        }
        failure = unreadable(item.value.problem, item.value.body);
      } catch (cause) {
        failure = signal?.aborted ? aborted(signal, 'yes')
          : { code: 'STREAM_BROKEN', message: 'the stream was cut before its end', happened: 'yes', cause };
      }
      if (ended) {
        return end();
      }
      end();
      throw errorOf(failure);
    },
  };
}

/** Stands for an item that ends its stream with `UNREADABLE_REPLY`. */
class Unreadable {
  readonly problem: string;
  readonly body: unknown;

  constructor(problem: string, body?: unknown) {
    this.problem = problem;
    this.body = body;
  }
}

async function* chunksOf(reader: ReadableStreamDefaultReader<Uint8Array>,
    headers: Headers): AsyncGenerator<Uint8Array> {
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    yield chunk.value;
  }
  if ('process' in globalThis && /close/i.test(headers.get('Connection') ?? '') && !headers.has('Content-Length')) {
    throw new Error('after Connection: close, Node.js does not tell a cut from the end');
  }
}

async function* itemsOf(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<unknown> {
  const decoder = new TextDecoder();
  let begun = '';
  for await (const chunk of chunks) {
    const lines = decoder.decode(chunk, { stream: true }).split('\n');
    lines[0] = begun + lines[0];
    begun = lines.pop()!;
    for (const json of lines.filter(line => line !== '').map(decode)) {
      yield json.problem === undefined ? json.value : new Unreadable(json.problem, json.value);
    }
    if (begun.length > MAX_LINE_CHARS) {
      yield new Unreadable('has a line of more than 1 MiB');
    }
  }
  if (begun + decoder.decode() !== '') { // a proxy may end a response whose source was cut
    throw new Error('the last line is unfinished');
  }
}

/** Writes arguments: one object as it is, and otherwise an array. A bare `{}` may be taken for no arguments. */
function bodyOf(args: readonly unknown[]): string | null {
  const values = args.map((value, index) => {
    try {
      return encode(jsonOf(value, ''), `argument ${index + 1}`, 0);
    } catch (cause) { // a getter or a toJSON may throw
      throw cause instanceof BoroughError ? cause : invalid(`argument ${index + 1}: cannot be read`, cause);
    }
  });
  return values.length === 0 ? null
    : values.length === 1 && values[0]!.startsWith('{"') ? values[0]! : `[${values.join(',')}]`;
}

/** Applies `toJSON` as `JSON.stringify` does, but not that of a date or of bytes, which Java may read otherwise. */
function jsonOf(value: unknown, key: string): unknown {
  const { toJSON } = Object(value) === value ? value as { toJSON?: unknown } : {};
  return typeof toJSON === 'function' && kindOf(value) !== 'Date' && !ArrayBuffer.isView(value)
    ? toJSON.call(value, key) : value;
}

function kindOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}

/** Tells whether an object has getters or data in its prototypes. */
function inheritsData(value: unknown): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype !== null && (inheritsData(prototype) || Object.entries(Object.getOwnPropertyDescriptors(prototype))
    .some(([name, property]) => name !== '__proto__' && typeof property.value !== 'function'));
}

/** Writes JSON, and refuses what `JSON.stringify` would change. Sorted keys give a repeated call the same bytes. */
function encode(value: unknown, where: string, depth: number): string {
  if (depth > MAX_DEPTH) {
    throw invalid(`${where.slice(0, 100)}…: contains itself, or is nested too deeply`);
  } else if (typeof value === 'number' && !Number.isFinite(value)) {
    throw invalid(`${where}: ${value} is no number of JSON`);
  } else if (Number.isInteger(value) && !Number.isSafeInteger(value)) {
    throw invalid(`${where}: ${value} may have been rounded; pass a bigint`);
  } else if (typeof value === 'bigint') {
    return String(value);
  } else if (value === null || ['string', 'number', 'boolean'].includes(typeof value)) {
    return JSON.stringify(value);
  } else if (Array.isArray(value)) {
    const items = Array.from(value, (each, index) => encode(jsonOf(each, `${index}`), `${where}[${index}]`, depth + 1));
    return `[${items.join(',')}]`;
  } else if ((JSON as { isRawJSON?(value: unknown): boolean }).isRawJSON?.(value)) {
    return JSON.stringify(value);
  } else if (kindOf(value) !== 'Object') {
    throw invalid(`${where}: ${kindOf(value)} has no JSON form`);
  }
  const own = Object.entries(value as object);
  if (own.length === 0 && inheritsData(value)) {
    throw invalid(`${where}: has only getters or inherited fields, which JSON leaves out; give it a toJSON`);
  }
  const fields = own.map(([name, each]) => [name, jsonOf(each, name)] as const).filter(([, each]) => each !== undefined)
    .sort(([one], [other]) => one < other ? -1 : 1)
    .map(([name, each]) => `${JSON.stringify(name)}:${encode(each, `${where}.${name}`, depth + 1)}`);
  return `{${fields.join(',')}}`;
}

/** Reads JSON. A number that would change becomes a string, and a problem. Node.js 20 shows a reviver no digits. */
function decode(text: string): { value: unknown; problem: string | undefined } {
  let problem: string | undefined;
  let quoted = false;
  const exact = text.replace(/\\.|"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g, token => {
    quoted = quoted !== (token === '"');
    if (quoted || /^["\\]/.test(token) || isExact(token)) {
      return token;
    }
    problem ??= `has the number ${token}, which JavaScript would round`;
    return `"${token}"`;
  });
  try {
    return { value: JSON.parse(exact), problem };
  } catch {
    return { value: undefined, problem: 'is no JSON' };
  }
}

function isExact(literal: string): boolean {
  const value = Number(literal);
  if (!/[.eE]/.test(literal)) {
    return Number.isSafeInteger(value);
  }
  const digits = digitsOf(literal);
  // Java 17 writes some doubles with more digits than they need, such as 2e23 as 1.9999999999999998E23, and near 1e25
  // not always with the nearest last digit. Only a double has an exponent without a sign: a BigDecimal has E+25.
  return Number.isFinite(value) && (digits === digitsOf(String(value)) || digits.length <= 18
    && (/E\d/.test(literal) || literal.includes('E') && digits === digitsOf(value.toPrecision(digits.length))));
}

function digitsOf(literal: string): string {
  return literal.replace(/[eE].*|[-.]/g, '').replace(/^0+|0+$/g, '');
}
