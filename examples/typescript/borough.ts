// Borough's client for browsers and Node.js 26: it calls services, and follows their streams and the feeds of changes.
// It is one file without dependencies, so that it can be served, installed or copied. See docs/guide/browser.md.
// Its source is examples/typescript/borough.ts, of which `npm run build` makes borough.js and borough.d.ts.

/** What the requests of a service or of a feed have in common. */
export interface RequestOptions {
  /** Sent as `Authorization: Bearer`. */
  readonly token?: string | undefined;
  /** Further headers. A function is called before each attempt, so that it can renew a token. */
  readonly headers?: HeaderValues | (() => HeaderValues | PromiseLike<HeaderValues>) | undefined;
  /** As for `fetch`. By default a browser sends cookies only to the page's own origin. */
  readonly credentials?: 'omit' | 'same-origin' | 'include' | undefined;
  /** The time that a server gets for one attempt: 5 seconds by default. */
  readonly attemptMs?: number | undefined;
  /** Reads an integer that a `number` cannot hold as a `bigint`, instead of failing with `UNREADABLE_REPLY`. */
  readonly bigints?: boolean | undefined;
}

export type HeaderValues = Readonly<Record<string, string>>;

/** How a service is called, and how long its calls may take. */
export interface ServiceOptions extends RequestOptions {
  /** The `Idempotency-Key` of each call, in printable ASCII. By default each call has a random one. */
  readonly key?: string | undefined;
  /** Ends calls and their streams with `ABORTED`. It does not undo a call. */
  readonly signal?: AbortSignal | undefined;
  /**
   * The time for all attempts of a call: at most nine minutes, which is the default for a service with a URL. For
   * gateways the default is 30 seconds. A stream may last longer.
   */
  readonly timeoutMs?: number | undefined;
  /**
   * Makes calls take effect in the order in which they were made. If the outcome of one stays unknown, those that wait
   * behind it are not sent, and fail with `ORDER_UNKNOWN`.
   */
  readonly ordered?: boolean | undefined;
  /** How many ordered calls may be unfinished: 10,000 by default. A further one fails with `OVERLOADED`. */
  readonly maxPending?: number | undefined;
  /** Hears of each failed attempt that is to be repeated. It must not throw. */
  readonly onRetry?: ((failure: BoroughError, url: string) => void) | undefined;
}

/** The options of a service that is called through gateways. */
export interface Options extends ServiceOptions {
  /** The gateways. Services that share this array also share which gateway has answered last. */
  readonly urls: readonly string[];
}

/** Whether a call that failed has taken effect. */
export type Happened = 'no' | 'maybe' | 'yes';

/** What is known of a failure, besides its message. */
export interface Details {
  /** The name of one of Borough's errors or of the client's, or the service's own code in a `Refusal`. */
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

/** The methods of a service, by the `paths` of its document or by an interface that was written by hand. */
export type Client<Methods> = [keyof Service<Methods>] extends [never] ? {
  readonly [Name in keyof Methods]: Methods[Name] extends (...args: infer Args) => infer Value
    ? (...args: Args) => Call<Awaited<Value>> : Methods[Name];
} : Service<Methods>;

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
const MAX_EVENT_CHARS = 268_435_456; // an event of a feed has a whole write
const MAX_HELD_CHARS = 16_777_216; // of a snapshot that is held back until it is complete
const MAX_DEPTH = 500;
const SILENCE_MS = 15_000; // three heartbeats of a service's stream
const FEED_SILENCE_MS = 35_000; // two heartbeats of a feed, and some time for the second to arrive
const MAX_CALL_PAUSE_MS = 1_000;
const MAX_FOLLOW_PAUSE_MS = 5_000; // every open page waits for a server that is away
const EVENTS = 'text/event-stream';
const HEADER_VALUE = /^[!-~]([ -~]*[!-~])?$/;
// Node.js's codes for a certificate that either side has rejected, and OpenSSL's for a peer that does not fit.
const CERTIFICATE_ERROR = /CERT|CRL|UNKNOWN_CA|^(UNABLE_TO_|INVALID_CA|INVALID_PURPOSE|PATH_LENGTH_|HOSTNAME_MISMATCH)/;
const PROTOCOL_ERROR = /^ERR_SSL_(?!.*(INTERNAL_ERROR|EOF|BAD_RECORD_MAC))/;

const preferredGateways = new WeakMap<readonly string[], number>();

/** What the attempt or stream behind an error has met. It tells a follower whether to ask again. */
const failures = new WeakMap<BoroughError, Failure>();

/** What Node.js has met while it connected. The same codes can also follow a request. */
const connectErrors = new WeakSet<object>();
(globalThis as unknown as NodeGlobals).process?.getBuiltinModule?.('node:diagnostics_channel')
  ?.subscribe('undici:client:connectError', ({ error }) => connectErrors.add(Object(error)));

interface NodeGlobals {
  readonly process?: {
    getBuiltinModule?(name: string): { subscribe(name: string, on: (event: { error: unknown }) => void): void };
  };
}

// Services

/**
 * Returns the service that `BoroughWeb.serviceHandler` serves below a URL, such as `/rooms/lobby`.
 *
 * @throws BoroughError if an option or the URL is invalid
 */
export function service<Methods = Record<string, any>>(url: string | URL, options?: ServiceOptions): Client<Methods>;
/**
 * Returns the service of a partition. It holds no connection, so make another one for a call with other options.
 *
 * @throws BoroughError if an option or the name is invalid
 */
export function service<Paths>(options: Options, partition: string): Service<Paths>;
export function service(where: string | URL | Options, second?: ServiceOptions | string): unknown {
  const settings = typeof where === 'string' || where instanceof URL
    ? routeSettings(where, requireKnown(second === undefined ? {} : second, SERVICE_OPTIONS)) : checked(where);
  const path = settings.ownRoute ? '/' : `/partitions/${segment(second as string)}/requests/`;
  const line = settings.ordered ? new Line(settings) : undefined;
  const method = (name: string) => (...args: unknown[]) => {
    const result = (async () => {
      const [current, target, body] = [checked(settings), path + segment(name), bodyOf(args)];
      return asking ? call(asking.adopt(current), target, body)
        : line ? line.add(() => call(current, target, body)) : call(current, target, body);
    })();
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
  });
}

/** Sends each call when the one before it has been answered. The head of a stream is its answer. */
class Line {
  private readonly settings: Settings;
  private last: Promise<unknown> = Promise.resolve();
  private pending = 0;
  /** Is shared by the calls that were made since the last unknown outcome, and gets the next one. */
  private doubt: { cause?: unknown } = {};

  constructor(settings: Settings) {
    this.settings = settings;
  }

  add(send: () => Promise<unknown>): Promise<unknown> {
    const { doubt, settings: { maxPending = 10_000, signal } } = this;
    if (this.pending >= maxPending) {
      throw new BoroughError(`${maxPending} ordered calls are unfinished`, { code: 'OVERLOADED', happened: 'no' });
    }
    this.pending++;
    const result = this.last.then(async () => {
      try {
        if ('cause' in doubt && !signal?.aborted) {
          throw new BoroughError('the call was not sent, because an earlier one may still take effect',
            { code: 'ORDER_UNKNOWN', happened: 'no', cause: doubt.cause });
        }
        return await send();
      } catch (error) {
        if (!(error instanceof Refusal || error instanceof BoroughError && error.happened !== 'maybe')) {
          doubt.cause = error;
          this.doubt = {};
        }
        throw error;
      } finally {
        this.pending--;
      }
    });
    this.last = result.catch(() => {}); // the caller gets the failure
    return result;
  }
}

// Workflows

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

// Following

/** How a stream or a feed is followed. */
export interface FollowOptions {
  /** Hears of each change of `connected`, which is false at first. */
  readonly onConnected?: ((connected: boolean) => void) | undefined;
  /** Hears of each break and of each failed attempt, before the next attempt. */
  readonly onRetry?: ((failure: BoroughError) => void) | undefined;
  /** A connection that gives nothing for so long is replaced: 15 seconds by default, and 35 for a feed. */
  readonly silenceMs?: number | undefined;
  /** Does what `close` does. */
  readonly signal?: AbortSignal | undefined;
}

/** A stream or a feed that is being followed. */
export interface Following {
  /** Whether the stream is open now. */
  readonly connected: boolean;
  /** Resolves after `close` or the stream's end. Rejects with a failure that does not pass, or what a handler threw. */
  readonly done: Promise<void>;
  /** Closes the connection. The handler gets no further item. */
  close(): void;
}

/** The position of an item in its stream. It grows with each item. */
export type Cursor = number | bigint | string;

type Widened<After> = [After] extends [null] ? any
  : After extends number ? number : After extends bigint ? bigint : After extends string ? string : After;

/**
 * Gives the handler each item of a stream once and in order: after a break, it asks again from the last item on.
 *
 * @param after the cursor of the last item that the caller has; null if `subscribe` takes that as the beginning
 * @param subscribe asks for the items after a cursor, such as `room.news`. Items that the caller has are skipped
 * @param cursorOf returns an item's cursor
 * @param handler may return a promise, for which the next item waits
 * @throws BoroughError if an argument is invalid
 */
export function follow<Item = any, After extends Cursor | null = any>(after: After,
    subscribe: (after: Widened<After>) => AsyncIterable<Item> | PromiseLike<AsyncIterable<Item> | null>,
    cursorOf: (item: Item) => Cursor | null | undefined, handler: (item: Item) => unknown,
    options: FollowOptions = {}): Following {
  requireFunctions({ subscribe, cursorOf, handler });
  requireKnown(options, FOLLOW_OPTIONS);
  let last = after === null ? null : cursor(after, null);
  return new Follower(options, { silenceMs: SILENCE_MS, ...typeof after === 'bigint' && { bigints: true } }, {
    open: () => subscribe(last as Widened<After>),
    async* read(items: AsyncIterable<Item>, connected) {
      connected();
      for await (const item of items) {
        const next = cursor(cursorOf(item), last);
        if (last === null || next > last) {
          last = next;
          yield item;
        }
      }
    },
    handler,
  }).start();
}

/** Refuses what JavaScript would compare wrongly, and so skip or repeat. */
function cursor(value: unknown, last: Cursor | null): Cursor {
  if (typeof value !== 'string' && typeof value !== 'bigint' && !Number.isFinite(value)) {
    throw invalid(`cursor: ${kindOf(value) === 'Number' ? value : kindOf(value)} is no number, bigint or string`);
  } else if (last !== null && (typeof value === 'string') !== (typeof last === 'string')) {
    throw invalid(`cursor: a ${typeof value} cannot follow a ${typeof last}`);
  }
  return value as Cursor;
}

/** How a feed is requested and followed. */
export interface ChangesOptions extends RequestOptions, FollowOptions {
  /** The `cursor` of the last event that the caller has. Without it, the route says where the feed begins. */
  readonly after?: string | undefined;
}

/** An event of a feed: see docs/reference/http.md. */
export interface FeedEvent<Key = any, Value = any> {
  /** At `snapshot`, discard your copy: the writes up to `snapshot-end` have the present entries. */
  readonly type: 'write' | 'snapshot' | 'snapshot-end' | 'caught-up';
  /** Is empty unless the event is a write. */
  readonly changes: readonly Change<Key, Value>[];
  readonly cursor?: string;
  readonly partition?: string;
  readonly revision?: number;
  /** An entry of a snapshot has none. */
  readonly time?: string;
}

/** One change of a write. Its kind and its route say which fields it has. */
export interface Change<Key = any, Value = any> {
  readonly kind: 'put' | 'delete' | 'expired' | 'clear' | 'dropped' | 'unreadable';
  readonly key?: Key;
  readonly value?: Value;
  readonly [field: string]: unknown;
}

/**
 * Gives the handler each event of a `BoroughWeb.changesHandler`, or of a gateway's feed, once and in order.
 *
 * @param handler may return a promise, for which the next event waits
 * @throws BoroughError if an argument is invalid
 */
export function followChanges<Key = any, Value = any>(url: string | URL,
    handler: (event: FeedEvent<Key, Value>) => unknown, options: ChangesOptions = {}): Following {
  requireFunctions({ handler });
  requireKnown(options, CHANGES_OPTIONS);
  requireHeaderValues({ after: options.after });
  const settings = routeSettings(url, { ...options, onRetry: undefined, signal: undefined });
  let last = options.after;
  return new Follower(options, { silenceMs: FEED_SILENCE_MS }, {
    open: follower => call(follower.adopt({ ...settings, feed: { after: last } }), '', null, 'GET'),
    async* read(events: AsyncIterable<ServerEvent>, connected) {
      for await (const { type, id, value } of complete(events, connected)) {
        if (FEED_EVENTS.includes(type)) {
          const fields = { changes: [], ...Object(value), ...id !== undefined && { cursor: id } };
          yield { ...fields, type: type === 'message' ? 'write' : type } as FeedEvent<Key, Value>;
        }
        last = id ?? last;
      }
    },
    handler,
  }).start();
}

const FEED_EVENTS = ['message', 'snapshot', 'snapshot-end', 'caught-up'];

/**
 * Holds back the events that a feed sends again after a break: those of an unfinished snapshot, and of a write that has
 * `more`. A snapshot that is too large for that is passed on as it arrives.
 */
async function* complete(events: AsyncIterable<ServerEvent>, connected: () => void): AsyncGenerator<ServerEvent> {
  let [held, chars, inSnapshot] = [new Array<ServerEvent>(), 0, false];
  for await (const event of events) {
    connected(); // not at the head, after which a failure may be the only event
    if (event.type === 'snapshot') {
      [held, chars, inSnapshot] = [[], 0, true];
    }
    held.push(event);
    chars += event.chars;
    inSnapshot &&= event.type !== 'snapshot-end' && chars <= MAX_HELD_CHARS;
    if (!inSnapshot && Object(event.value).more !== true) {
      yield* held.splice(0);
    }
  }
}

/** What a follower reads. */
interface Source<Raw, Item> {
  /** Asks for the stream from the present cursor on. */
  open(follower: Adopter): unknown;
  /** Turns one stream into the items that are new, and moves the cursor. */
  read(stream: AsyncIterable<Raw>, connected: () => void): AsyncIterable<Item>;
  readonly handler: (item: Item) => unknown;
}

interface Adopter {
  /** Returns the settings with which a call ends with its follower, and tells it of each failed attempt. */
  adopt(settings: Settings): Settings;
}

/** The follower whose function `subscribe` is running. The calls of that function do not wait in a line. */
let asking: Adopter | undefined;

/** Reads one stream after another, until it is closed, a stream ends, or a failure does not pass. */
class Follower<Raw, Item> implements Adopter {
  private readonly options: FollowOptions;
  private readonly overrides: Partial<Settings>;
  private readonly source: Source<Raw, Item>;
  private readonly closing = new AbortController();
  private round = new AbortController(); // ends the present stream, or the call that asks for it
  private connected = false;
  private subscribed = false; // has had a stream
  private losses = 0; // since the last new item

  constructor(options: FollowOptions, defaults: Partial<Settings> & { silenceMs: number }, source: Source<Raw, Item>) {
    const { silenceMs = defaults.silenceMs, onConnected = () => {}, onRetry = () => {} } = options;
    requireDurations({ silenceMs });
    requireFunctions({ onConnected, onRetry });
    this.options = { ...options };
    this.overrides = { ...defaults, silenceMs, maxPauseMs: MAX_FOLLOW_PAUSE_MS };
    this.source = source;
  }

  start(): Following {
    const close = () => {
      this.closing.abort();
      this.round.abort();
    };
    const { signal } = this.options;
    const isConnected = () => this.connected && !this.closing.signal.aborted;
    signal?.addEventListener('abort', close);
    const done = Promise.resolve().then(() => signal?.aborted ? undefined : this.run()).finally(() => {
      signal?.removeEventListener('abort', close);
      this.setConnected(false);
    });
    return {
      close,
      done,
      get connected() {
        return isConnected();
      },
    };
  }

  adopt(settings: Settings): Settings {
    const { round } = this;
    const abort = () => round.abort(settings.signal?.reason);
    settings.signal?.addEventListener('abort', abort);
    round.signal.addEventListener('abort', () => settings.signal?.removeEventListener('abort', abort));
    if (settings.signal?.aborted) {
      abort();
    }
    const onRetry = (failure: BoroughError, url: string) => {
      settings.onRetry?.(failure, url);
      this.lost(failure);
    };
    // Each request has a key of its own, because a stream is not stored with its reply.
    return { ...settings, ...this.overrides, key: undefined, signal: round.signal, onRetry };
  }

  private async run(): Promise<void> {
    const closed = this.closing.signal;
    while (!closed.aborted) {
      const loss = await this.readStream();
      if (loss === undefined || closed.aborted) {
        return;
      }
      const { cause, gained } = loss;
      if (!(cause instanceof BoroughError) || !isTemporary(cause, this.subscribed)) {
        throw cause;
      }
      const { retryAfterMs = 0, idle } = failures.get(cause) ?? {};
      if (!idle && !(gained && cause.code === 'MORE')) { // these two are no breaks
        this.lost(cause);
        const pauseMs = Math.random() * Math.min(100 * 2 ** this.losses++, MAX_FOLLOW_PAUSE_MS);
        await sleep(Math.min(retryAfterMs, MAX_TIMEOUT_MS) + pauseMs, closed);
      }
    }
  }

  /** Returns how a stream was lost, or nothing at its end. Throws only what the handler throws, which is no break. */
  private async readStream(): Promise<{ cause: unknown; gained: boolean } | undefined> {
    const round = this.round = new AbortController();
    const items = this.items(round.signal);
    let gained = false;
    try {
      while (!this.closing.signal.aborted) {
        let item: IteratorResult<Item>;
        try {
          item = await unlessAborted(items.next(), this.closing.signal);
        } catch (cause) {
          return { cause, gained };
        }
        if (item.done || this.closing.signal.aborted) {
          break;
        }
        [gained, this.losses] = [true, 0];
        await this.source.handler.call(undefined, item.value);
      }
      return undefined;
    } finally {
      round.abort();
      items.return(undefined).catch(() => {}); // nobody reads this stream any more
    }
  }

  private async* items(over: AbortSignal): AsyncGenerator<Item> {
    const stream = await this.ask();
    if (!(Symbol.asyncIterator in Object(stream))) {
      throw invalid('the function that asks for the stream has returned none');
    }
    const iterator = (stream as AsyncIterable<Raw>)[Symbol.asyncIterator]();
    // A call that this follower has not adopted must end too, also while an item is awaited.
    const release = () => void Promise.resolve(iterator.return?.()).catch(() => {});
    if (over.aborted) {
      release();
      throwIfReleased(over);
    }
    over.addEventListener('abort', release);
    const openedMs = performance.now();
    this.subscribed = true;
    try {
      const raw = { [Symbol.asyncIterator]: () => ({ next: () => iterator.next() }) };
      yield* this.source.read(raw, () => this.setConnected(!over.aborted));
      throwIfReleased(over);
    } finally {
      if (performance.now() - openedMs > MAX_FOLLOW_PAUSE_MS) {
        this.losses = 0; // it has worked, though there may have been nothing new
      }
    }
  }

  private ask(): unknown {
    asking = this;
    try {
      return this.source.open(this);
    } finally {
      asking = undefined;
    }
  }

  private lost(failure: BoroughError): void {
    this.setConnected(false);
    this.options.onRetry?.(failure);
  }

  private setConnected(connected: boolean): void {
    if (connected !== this.connected) {
      this.connected = connected;
      this.options.onConnected?.(connected);
    }
  }
}

/** Keeps a stream that was released from looking like one that has ended. */
function throwIfReleased(over: AbortSignal): void {
  if (over.aborted) {
    const failure = aborted(over, 'yes');
    throw new BoroughError(failure.message, failure);
  }
}

/** Tells whether a stream is requested again, as Java's `FollowingStream` does. */
function isTemporary(error: BoroughError, subscribed: boolean): boolean {
  if (error instanceof Refusal) {
    return error.code === 'MORE';
  }
  const { retryAfterMs, lasting } = failures.get(error) ?? {};
  switch (error.code) {
    case 'REPLY_HAD_STREAMS': case 'NOT_STARTED':
      return true;
    case 'NO_HANDLER': case 'TURN_FAILED': case 'ACTIVATION_FAILED': case 'HANDLER_FAILED':
      return subscribed; // it has worked: nodes may be being replaced
    case 'UNAUTHORIZED':
      return error.happened === 'yes'; // a token has expired within the stream, and the next request may have a new one
    default:
      return retryAfterMs !== undefined && !lasting
        || subscribed && error.code === 'BAD_RESPONSE' && (error.status ?? 0) >= 500;
  }
}

// Options

interface Settings extends Options {
  readonly timeoutMs: number;
  readonly attemptMs: number;
  /** Is present if the only URL is a route of the application's own server, and no gateway. */
  readonly ownRoute?: { readonly query: string; hasAnswered: boolean };
  /** Is present if the response is a feed. */
  readonly feed?: { readonly after: string | undefined };
  /** Is present if the call is a follower's, as is `maxPauseMs`. */
  readonly silenceMs?: number;
  readonly maxPauseMs?: number;
}

/** The names of options. The compiler checks that none is missing. */
type Names<Of> = Readonly<Record<keyof Of, true>>;

const REQUEST_OPTIONS: Names<RequestOptions> =
  { token: true, headers: true, credentials: true, attemptMs: true, bigints: true };
const SERVICE_OPTIONS: Names<ServiceOptions> =
  { ...REQUEST_OPTIONS, key: true, signal: true, timeoutMs: true, ordered: true, maxPending: true, onRetry: true };
const FOLLOW_OPTIONS: Names<FollowOptions> = { onConnected: true, onRetry: true, silenceMs: true, signal: true };
const CHANGES_OPTIONS: Names<ChangesOptions> = { ...REQUEST_OPTIONS, ...FOLLOW_OPTIONS, after: true };

/** Returns the options unless one is unknown: a page has no compiler that would notice a misspelled name. */
function requireKnown<Of extends object>(options: Of | string, names: Names<Of>): Of {
  if (typeof options !== 'object' || options === null) {
    throw invalid('options: must be an object');
  }
  const unknown = Object.keys(options).find(name => !Object.keys(names).includes(name));
  if (unknown !== undefined) {
    throw invalid(`${unknown}: is none of the options ${Object.keys(names).sort().join(', ')}`);
  }
  return options;
}

function routeSettings(url: string | URL, options: ServiceOptions): Settings {
  const { document, location } = globalThis as { document?: { baseURI: string }; location?: { href: string } };
  let route: URL;
  try {
    route = new URL(url, document?.baseURI ?? location?.href);
  } catch (cause) {
    throw invalid('url: is no address; outside a browser it must begin with http: or https:', cause);
  }
  if (!/^https?:$/.test(route.protocol) || route.username + route.password + route.hash !== '') {
    throw invalid('url: must be an http or https address, without credentials or a fragment');
  }
  // A page has no other server to turn to, so it waits for this one as long as a repetition is safe.
  const { timeoutMs = MAX_TIMEOUT_MS } = options;
  const settings = checked({ ...options, timeoutMs, urls: [route.origin + route.pathname] });
  return { ...settings, ownRoute: { query: route.search, hasAnswered: false } };
}

function checked(options: Options): Settings {
  const { urls, timeoutMs = 30_000, attemptMs = 5_000, token, key, credentials, maxPending = 1 } = options;
  if (!Array.isArray(urls) || urls.length === 0 || !Array.from(urls).every(isGateway)) {
    throw invalid('urls: must be one or more http or https addresses, without credentials or a query');
  }
  requireDurations({ timeoutMs, attemptMs });
  requireHeaderValues({ token, key });
  if (![undefined, 'omit', 'same-origin', 'include'].includes(credentials)) {
    throw invalid('credentials: must be omit, same-origin or include');
  } else if (!Number.isInteger(maxPending) || maxPending < 1) {
    throw invalid(`maxPending: ${maxPending} is no positive integer`);
  }
  return { ...options, timeoutMs, attemptMs };
}

function requireDurations(values: Record<string, number>): void {
  for (const [name, ms] of Object.entries(values)) {
    if (!Number.isInteger(ms) || ms < 1 || ms > MAX_TIMEOUT_MS) {
      throw invalid(`${name}: ${ms} is not within 1 to ${MAX_TIMEOUT_MS}`);
    }
  }
}

function requireHeaderValues(values: Record<string, unknown>): void {
  for (const [name, value] of Object.entries(values)) {
    if (value !== undefined && (typeof value !== 'string' || !HEADER_VALUE.test(value))) {
      throw invalid(`${name}: must be printable ASCII, and not begin or end with a blank`);
    }
  }
}

function requireFunctions(values: Record<string, unknown>): void {
  for (const [name, value] of Object.entries(values)) {
    if (typeof value !== 'function') {
      throw invalid(`${name}: must be a function`);
    }
  }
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

// Calls and their attempts

/** An attempt that has failed. It is repeated if it has `retryAfterMs`. */
interface Failure extends Details {
  readonly message: string;
  readonly refused?: boolean;
  /** Each further attempt at this gateway would fail alike. */
  readonly lasting?: boolean;
  readonly retryAfterMs?: number | undefined;
  /** A stream without heartbeats has been silent, and may have been intact. */
  readonly idle?: boolean;
}

type Outcome = { readonly result: unknown } | Failure;

async function call(settings: Settings, path: string, body: string | null, method: 'POST' | 'GET' = 'POST',
    query = ''): Promise<unknown> {
  const { urls, token, credentials, signal, timeoutMs, attemptMs, ownRoute, feed } = settings;
  const key = settings.key ?? randomText();
  const headers = {
    ...!feed && { 'Idempotency-Key': key },
    ...ownRoute && { Accept: feed ? EVENTS : `application/json, ${EVENTS}, */*;q=0.1` },
    ...feed?.after !== undefined && { 'Last-Event-ID': feed.after },
    ...body !== null && { 'Content-Type': 'application/json' },
    ...token !== undefined && { Authorization: `Bearer ${token}` },
  };
  // A browser's cache would hold a GET back while an equal one waits.
  const request = { method, headers, body, redirect: 'manual', ...credentials && { credentials },
    ...method === 'GET' && { cache: 'no-store' } as const } as const;
  // The wall clock may be set back, and the other clock stands still while a computer sleeps.
  const [wallStart, start] = [Date.now(), performance.now()];
  const remainingMs = () => Math.floor(timeoutMs - Math.max(Date.now() - wallStart, performance.now() - start));
  let unknown = false; // a later refusal settles nothing: the earlier attempt may still be on its way
  const errorOf = (failure: Failure) => {
    // An earlier call may have had the caller's key. Only a refusal shows that the service has no reply for it.
    const doubted = failure.happened === 'no' && (unknown || settings.key !== undefined && !failure.refused);
    const error = new (failure.refused ? Refusal : BoroughError)(failure.message,
      { ...failure, key, happened: doubted ? 'maybe' : failure.happened });
    failures.set(error, failure);
    return error;
  };

  const unusable = new Set<string>();
  let gateway = preferredGateways.get(urls) ?? 0;
  let patience = 1;
  for (let count = 0, leftMs = timeoutMs; !signal?.aborted; count++) {
    const url = urls[gateway % urls.length]!;
    const limitMs = Math.min(attemptMs * patience, leftMs);
    const target = feed ? url + (ownRoute?.query ?? '')
      : `${url.replace(/\/+$/, '')}${path}?timeoutMs=${limitMs}${ownRoute?.query.replace('?', '&') ?? query}`;
    const outcome = await attempt(target, request, limitMs + GRACE_MS, { settings, errorOf, remainingMs });
    if (ownRoute && ('result' in outcome || outcome.refused)) {
      ownRoute.hasAnswered = true;
    }
    if ('result' in outcome) {
      return outcome.result;
    }
    if (ownRoute && outcome.code.endsWith('TIMEOUT')) {
      patience = Math.min(2 * patience, 4); // the method or the page's network may be slow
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
    const pauseMs = Math.min(20 * 2 ** count, settings.maxPauseMs ?? MAX_CALL_PAUSE_MS);
    const waitMs = outcome.retryAfterMs + pauseMs * (0.5 + Math.random() / 2);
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

function randomText(): string {
  return crypto.getRandomValues(new Uint32Array(4)).join('-');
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

/** Stops waiting for a promise of the application's, which may never settle. */
function unlessAborted<T>(promise: T | PromiseLike<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal.reason);
    signal.addEventListener('abort', abort);
    Promise.resolve(promise).finally(() => signal.removeEventListener('abort', abort)).then(resolve, reject);
    if (signal.aborted) {
      abort();
    }
  });
}

/** What the attempts of one call share. */
interface Caller {
  readonly settings: Settings;
  errorOf(failure: Failure): BoroughError;
  remainingMs(): number;
}

type Plan = RequestInit & { readonly headers: HeaderValues };

async function attempt(url: string, request: Plan, limitMs: number, caller: Caller): Promise<Outcome> {
  const { settings, settings: { signal, ownRoute, bigints }, errorOf } = caller;
  const connection = new AbortController();
  const close = () => {
    signal?.removeEventListener('abort', close);
    connection.abort();
  };
  signal?.addEventListener('abort', close);
  const timer = setTimeout(close, limitMs);
  let streams = false;
  try {
    const own = settings.headers === undefined ? request : await withHeaders(request, caller, connection.signal);
    if ('code' in own) {
      return own;
    }
    const response = await fetch(url, { ...own, signal: connection.signal });
    const type = response.headers.get('Content-Type')?.split(';')[0];
    const items = response.status === 200 ? streamOf(response, type, settings) : undefined;
    if (items) {
      streams = true;
      return { result: stream(items, close, signal, errorOf) };
    }
    const text = await response.text();
    const failure = ownRoute && routeFailureOf(response, type, text, settings);
    if (failure) {
      return failure;
    }
    const id: unknown = response.status === 202 && request.method === 'GET' && Object(decode(text).value).id;
    return typeof id === 'string' ? { result: new OpenRun(id) } : response.status === 204 ? { result: null }
      : response.status === 200 && type === 'application/json' ? replyOf(text, bigints) : failureOf(response, text);
  } catch (cause) {
    return signal?.aborted ? aborted(signal, 'maybe') : lost(new URL(url).origin, connection.signal.aborted, cause);
  } finally {
    clearTimeout(timer);
    if (!streams) {
      signal?.removeEventListener('abort', close);
    }
  }
}

/** Adds the application's headers to a request. They replace none of the client's. */
async function withHeaders(request: Plan, { settings, remainingMs }: Caller,
    over: AbortSignal): Promise<RequestInit | Failure> {
  const { headers: source, signal, ownRoute } = settings;
  const late: Failure = { code: 'TIMEOUT', message: 'headers: have not come in time', happened: 'no', retryAfterMs: 0 };
  let values: HeaderValues | undefined;
  try {
    // The function runs in a later task, so that a follower which is asking does not adopt its calls.
    values = typeof source === 'function' ? await unlessAborted(Promise.resolve().then(() => source()), over) : source;
  } catch (cause) {
    // `fetch` fails with a TypeError while a login's server is away. So does a mistake, but at the first call.
    return signal?.aborted ? aborted(signal, 'no') : over.aborted ? late
      : { code: 'HEADERS_FAILED', message: 'headers: the function has failed', happened: 'no', cause,
        retryAfterMs: cause instanceof TypeError && ownRoute?.hasAnswered ? 0 : undefined };
  }
  try {
    const headers = new Headers(values);
    Object.entries(request.headers).forEach(([name, value]) => headers.set(name, value));
    return remainingMs() < 0 ? late : { ...request, headers }; // the computer may have slept meanwhile
  } catch { // its message would quote the header, which may be a secret
    return { code: 'INVALID_ARGUMENT', message: 'headers: a name or a value is not allowed in HTTP', happened: 'no' };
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
function replyOf(text: string, bigints: boolean | undefined): Outcome {
  const json = decode(text, bigints);
  const result: unknown = Array.isArray(json.value) ? json.value[0] : json.value;
  return json.problem === undefined ? { result } : unreadable(json.problem, result);
}

function unreadable(problem: string, body?: unknown): Failure {
  return { code: 'UNREADABLE_REPLY', message: `the call has run, but its reply ${problem}`, happened: 'yes', body };
}

/** Reads an error response, which a proxy may have sent. */
function failureOf({ status, headers }: Response, text: string): Failure {
  const retryAfterMs = retryAfterOf(headers);
  return boroughFailureOf(text, status, retryAfterMs)
    ?? { code: 'BAD_RESPONSE', message: `a response with the status ${status} is not Borough's`, status,
      happened: 'maybe', retryAfterMs: [408, 429, 502, 503, 504].includes(status) ? retryAfterMs : undefined };
}

function retryAfterOf(headers: Headers): number {
  return 1_000 * Number(/^\d+$/.exec(headers.get('Retry-After') ?? '') ?? 0);
}

/** Reads the failures that only an application's own route has: those of its login, its start and its proxy. */
function routeFailureOf(response: Response, type: string | undefined, text: string,
    { ownRoute, feed }: Settings): Failure | undefined {
  const { status, headers } = response;
  if (response.type === 'opaqueredirect' || status >= 300 && status < 400) {
    return { code: 'REDIRECTED', message: 'the server has redirected the request, perhaps to a login', happened: 'no',
      status: status || undefined };
  }
  const known = status >= 400 ? boroughFailureOf(text, status, retryAfterOf(headers)) : undefined;
  if (known) {
    const deploys = known.code === 'NOT_STARTED' || known.code === 'NO_HANDLER' && ownRoute?.hasAnswered;
    return deploys && !known.refused ? { ...known, retryAfterMs: 0 } : known;
  } else if (status === 401 || status === 403) {
    const [code, what] = status === 401 ? ['UNAUTHORIZED', 'asks for a login'] : ['FORBIDDEN', 'forbids the request'];
    return { code, message: `the server ${what}`, status, happened: 'no', body: decode(text).value };
  } else if (type === 'application/json' && status !== 204 && !headers.has('Content-Length')
      && decode(text).value === undefined) { // a proxy may end a response whose source was cut
    return { code: 'CONNECTION_LOST', message: 'the reply was cut', status, happened: 'maybe', retryAfterMs: 0 };
  } else if (status < 300 && !feed) {
    return undefined;
  }
  const failure = failureOf(response, '');
  return status > 501 ? { ...failure, retryAfterMs: retryAfterOf(headers) } // proxies have statuses of their own
    : status >= 400 && status < 500 && status !== 408 ? { ...failure, happened: 'no' } : failure;
}

/** Reads an error of Borough's, whose number says what to do: see docs/reference/errors.md. */
function boroughFailureOf(text: string, httpStatus: number | undefined, retryAfterMs: number): Failure | undefined {
  const { code, number, message, body, status: own } = Object(decode(text).value) as Record<string, unknown>;
  if (typeof code !== 'string' || typeof number !== 'number') {
    return undefined;
  }
  const status = httpStatus ?? (typeof own === 'number' ? own : undefined);
  const refused = number === 500;
  const happened = refused ? 'no' : ['REPLY_HAD_STREAMS', 'ERASED', 'UNREADABLE_REPLY'].includes(code) ? 'yes'
    : number < 300 ? 'no' : 'maybe';
  const passes = number >= 200 && number <= 302; // nothing has happened, or the answer was lost
  return { code, message: String(message ?? code), status, body, happened, refused,
    retryAfterMs: passes ? retryAfterMs : undefined };
}

// Streams

/** Returns the items of a response, unless it is no stream. */
function streamOf({ body, headers }: Response, type: string | undefined,
    { ownRoute, feed, silenceMs, bigints }: Settings): AsyncIterator<unknown> | undefined {
  const chunks = (limitMs: number | undefined) => chunksOf(body!.getReader(), headers, limitMs, type === EVENTS);
  if (ownRoute && type === EVENTS) {
    const events = eventsOf(chunks(silenceMs ?? SILENCE_MS), bigints);
    return feed ? events : valuesOf(events);
  }
  return feed ? undefined : type === 'application/x-ndjson' ? itemsOf(chunks(silenceMs), bigints)
    : type === 'application/octet-stream' ? chunks(silenceMs) : undefined;
}

/** Gives a stream's failures their codes, and closes its connection however the caller leaves it. */
function stream<T>(source: AsyncIterator<T>, close: () => void, signal: AbortSignal | undefined,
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
        return item.done ? end() : { done: false, value: item.value };
      } catch (cause) {
        failure = signal?.aborted ? aborted(signal, 'yes') : cause instanceof StreamFailure ? cause.failure
          : { ...broken('was cut before its end'), cause };
      }
      if (ended) {
        return end();
      }
      end();
      throw errorOf(failure);
    },
  };
}

function broken(how: string): Failure {
  return { code: 'STREAM_BROKEN', message: `the stream ${how}`, happened: 'yes', retryAfterMs: 0 };
}

/** Is thrown by a stream's readers, to end the stream with this failure. */
class StreamFailure {
  readonly failure: Failure;

  constructor(failure: Failure) {
    this.failure = failure;
  }
}

/** Only the wait for a chunk counts as silence, and not the time that the stream's reader takes. */
async function* chunksOf(reader: ReadableStreamDefaultReader<Uint8Array>, headers: Headers,
    silenceMs: number | undefined, hasHeartbeat: boolean): AsyncGenerator<Uint8Array> {
  const read = () => new Promise<Awaited<ReturnType<typeof reader.read>>>((resolve, reject) => {
    const timer = silenceMs === undefined ? undefined : setTimeout(() =>
      reject(new StreamFailure({ ...broken(`has been silent for ${silenceMs} ms`), idle: !hasHeartbeat })), silenceMs);
    reader.read().finally(() => clearTimeout(timer)).then(resolve, reject);
  });
  for (let chunk = await read(); !chunk.done; chunk = await read()) {
    yield chunk.value;
  }
  if ('process' in globalThis && /close/i.test(headers.get('Connection') ?? '') && !headers.has('Content-Length')) {
    throw new Error('after Connection: close, Node.js does not tell a cut from the end');
  }
}

async function* linesOf(chunks: AsyncIterable<Uint8Array>, maxChars: number): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  let begun = '';
  for await (const chunk of chunks) {
    const lines = decoder.decode(chunk, { stream: true }).split('\n');
    lines[0] = begun + lines[0];
    begun = lines.pop()!;
    yield* lines;
    if (begun.length > maxChars) {
      throw new StreamFailure(unreadable(`has a line of more than ${maxChars / 1_048_576} MiB`));
    }
  }
  if (begun + decoder.decode() !== '') { // a proxy may end a response whose source was cut
    throw new Error('the last line is unfinished');
  }
}

function itemOf(text: string, bigints: boolean | undefined): unknown {
  const { value, problem } = decode(text, bigints);
  if (problem !== undefined) {
    throw new StreamFailure(unreadable(problem, value));
  }
  return value;
}

async function* itemsOf(chunks: AsyncIterable<Uint8Array>, bigints: boolean | undefined): AsyncGenerator<unknown> {
  for await (const line of linesOf(chunks, MAX_LINE_CHARS)) {
    if (line !== '') {
      yield itemOf(line, bigints);
    }
  }
}

interface ServerEvent {
  readonly type: string;
  readonly id: string | undefined;
  readonly value: unknown;
  readonly chars: number;
}

/** Reads server-sent events, whose data is one line. Behind a proxy, a cut may look like the end of the response. */
async function* eventsOf(chunks: AsyncIterable<Uint8Array>, bigints: boolean | undefined): AsyncGenerator<ServerEvent> {
  let fields: { event?: string; data?: string; id?: string } = {};
  for await (const line of linesOf(chunks, MAX_EVENT_CHARS)) {
    const [start, name] = /^(event|data|id): ?/.exec(line) ?? [''];
    if (name !== undefined) {
      fields[name as keyof typeof fields] = line.slice(start.length).trimEnd();
    } else if (line === '' || line === '\r') {
      const { event: type = 'message', data, id } = fields;
      fields = {};
      if (type === 'failure') {
        const failure = boroughFailureOf(data ?? '', undefined, 0) ?? unreadable('has a failure without a code');
        throw new StreamFailure({ ...failure, happened: 'yes' });
      } else if (data !== undefined) {
        yield { type, id, value: itemOf(data, bigints), chars: data.length };
      }
    }
  }
  throw new Error('the response has ended without a last event');
}

async function* valuesOf(events: AsyncIterable<ServerEvent>): AsyncGenerator<unknown> {
  for await (const { type, value } of events) {
    if (type === 'end') {
      return;
    } else if (type === 'message') {
      yield value;
    }
  }
}

// JSON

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

/** Reads JSON. A number that would change becomes a string, and a problem. Old browsers show a reviver no digits. */
function decode(text: string, bigints = false): { value: unknown; problem: string | undefined } {
  let problem: string | undefined;
  let mark: string | undefined; // begins the strings that stand for bigints; random, so that no other string has it
  let quoted = false;
  const exact = text.replace(/\\.|"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g, token => {
    quoted = quoted !== (token === '"');
    if (quoted || /^["\\]/.test(token) || isExact(token)) {
      return token;
    } else if (bigints && !/[.eE]/.test(token)) {
      return `"${mark ??= `${randomText()}:`}${token}"`;
    }
    problem ??= `has the number ${token}, which JavaScript would round`;
    return `"${token}"`;
  });
  const revive = (_: string, value: unknown) =>
    typeof value === 'string' && value.startsWith(mark!) ? BigInt(value.slice(mark!.length)) : value;
  try {
    return { value: JSON.parse(exact, mark === undefined ? undefined : revive), problem };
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
