// Borough's client for browsers and Node.js 26: it calls services, and follows their streams and the feeds of changes.
// It is one file without dependencies, so that it can be served, installed or copied. See docs/guide/browser.md.
// Its source is examples/typescript/borough.ts, of which `npm run build` makes borough.js and borough.d.ts.
/** The failure of a call or of its stream. */
export class BoroughError extends Error {
    name = 'BoroughError';
    code;
    happened;
    key;
    status;
    body;
    constructor(message, details) {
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
    name = 'Refusal';
}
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
const preferredGateways = new WeakMap();
/** What the attempt or stream behind an error has met. It tells a follower whether to ask again. */
const failures = new WeakMap();
/** What Node.js has met while it connected. The same codes can also follow a request. */
const connectErrors = new WeakSet();
globalThis.process?.getBuiltinModule?.('node:diagnostics_channel')
    ?.subscribe('undici:client:connectError', ({ error }) => connectErrors.add(Object(error)));
export function service(where, second) {
    const settings = typeof where === 'string' || where instanceof URL
        ? routeSettings(where, requireKnown(second === undefined ? {} : second, SERVICE_OPTIONS)) : checked(where);
    const path = settings.ownRoute ? '/' : `/partitions/${segment(second)}/requests/`;
    const line = settings.ordered ? new Line(settings) : undefined;
    const method = (name) => (...args) => {
        const result = (async () => {
            const [current, target, body] = [checked(settings), path + segment(name), bodyOf(args)];
            return asking ? call(asking.adopt(current), target, body)
                : line ? line.add(() => call(current, target, body)) : call(current, target, body);
        })();
        return Object.assign(result, {
            async *[Symbol.asyncIterator]() {
                yield* (await result ?? []);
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
    settings;
    last = Promise.resolve();
    pending = 0;
    /** Is shared by the calls that were made since the last unknown outcome, and gets the next one. */
    doubt = {};
    constructor(settings) {
        this.settings = settings;
    }
    add(send) {
        const { doubt, settings: { maxPending = 10_000, signal } } = this;
        if (this.pending >= maxPending) {
            throw new BoroughError(`${maxPending} ordered calls are unfinished`, { code: 'OVERLOADED', happened: 'no' });
        }
        this.pending++;
        const result = this.last.then(async () => {
            try {
                if ('cause' in doubt && !signal?.aborted) {
                    throw new BoroughError('the call was not sent, because an earlier one may still take effect', { code: 'ORDER_UNKNOWN', happened: 'no', cause: doubt.cause });
                }
                return await send();
            }
            catch (error) {
                if (!(error instanceof Refusal || error instanceof BoroughError && error.happened !== 'maybe')) {
                    doubt.cause = error;
                    this.doubt = {};
                }
                throw error;
            }
            finally {
                this.pending--;
            }
        });
        this.last = result.catch(() => { }); // the caller gets the failure
        return result;
    }
}
/**
 * Awaits the result of a workflow's run that has been started. A failed or cancelled run is a `Refusal`. The wait lasts
 * as long as the run, unless `signal` ends it: `timeoutMs` limits only the time without an answer from the run.
 */
export async function result(options, partition) {
    const [settings, path] = [checked(options), `/partitions/${segment(partition)}/run/result`];
    let answer = await call(settings, path, null, 'GET');
    while (answer instanceof OpenRun) {
        answer = await call(settings, path, null, 'GET', `&id=${encodeURIComponent(answer.id)}`);
    }
    return answer;
}
/** Stands for the result of a run that has outlasted an attempt. Its id keeps a later run from answering instead. */
class OpenRun {
    id;
    constructor(id) {
        this.id = id;
    }
}
/**
 * Gives the handler each item of a stream once and in order: after a break, it asks again from the last item on.
 *
 * @param after the cursor of the last item that the caller has; null if `subscribe` takes that as the beginning
 * @param subscribe asks for the items after a cursor, such as `room.news`. Items that the caller has are skipped
 * @param cursorOf returns an item's cursor
 * @param handler may return a promise, for which the next item waits
 * @throws BoroughError if an argument is invalid
 */
export function follow(after, subscribe, cursorOf, handler, options = {}) {
    requireFunctions({ subscribe, cursorOf, handler });
    requireKnown(options, FOLLOW_OPTIONS);
    let last = after === null ? null : cursor(after, null);
    return new Follower(options, { silenceMs: SILENCE_MS, ...typeof after === 'bigint' && { bigints: true } }, {
        open: () => subscribe(last),
        async *read(items, connected) {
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
function cursor(value, last) {
    if (typeof value !== 'string' && typeof value !== 'bigint' && !Number.isFinite(value)) {
        throw invalid(`cursor: ${kindOf(value) === 'Number' ? value : kindOf(value)} is no number, bigint or string`);
    }
    else if (last !== null && (typeof value === 'string') !== (typeof last === 'string')) {
        throw invalid(`cursor: a ${typeof value} cannot follow a ${typeof last}`);
    }
    return value;
}
/**
 * Gives the handler each event of a `BoroughWeb.changesHandler`, or of a gateway's feed, once and in order.
 *
 * @param handler may return a promise, for which the next event waits
 * @throws BoroughError if an argument is invalid
 */
export function followChanges(url, handler, options = {}) {
    requireFunctions({ handler });
    requireKnown(options, CHANGES_OPTIONS);
    requireHeaderValues({ after: options.after });
    const settings = routeSettings(url, { ...options, onRetry: undefined, signal: undefined });
    let last = options.after;
    return new Follower(options, { silenceMs: FEED_SILENCE_MS }, {
        open: follower => call(follower.adopt({ ...settings, feed: { after: last } }), '', null, 'GET'),
        async *read(events, connected) {
            for await (const { type, id, value } of complete(events, connected)) {
                if (FEED_EVENTS.includes(type)) {
                    const fields = { changes: [], ...Object(value), ...id !== undefined && { cursor: id } };
                    yield { ...fields, type: type === 'message' ? 'write' : type };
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
async function* complete(events, connected) {
    let [held, chars, inSnapshot] = [new Array(), 0, false];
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
/** The follower whose function `subscribe` is running. The calls of that function do not wait in a line. */
let asking;
/** Reads one stream after another, until it is closed, a stream ends, or a failure does not pass. */
class Follower {
    options;
    overrides;
    source;
    closing = new AbortController();
    round = new AbortController(); // ends the present stream, or the call that asks for it
    connected = false;
    subscribed = false; // has had a stream
    losses = 0; // since the last new item
    constructor(options, defaults, source) {
        const { silenceMs = defaults.silenceMs, onConnected = () => { }, onRetry = () => { } } = options;
        requireDurations({ silenceMs });
        requireFunctions({ onConnected, onRetry });
        this.options = { ...options };
        this.overrides = { ...defaults, silenceMs, maxPauseMs: MAX_FOLLOW_PAUSE_MS };
        this.source = source;
    }
    start() {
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
    adopt(settings) {
        const { round } = this;
        const abort = () => round.abort(settings.signal?.reason);
        settings.signal?.addEventListener('abort', abort);
        round.signal.addEventListener('abort', () => settings.signal?.removeEventListener('abort', abort));
        if (settings.signal?.aborted) {
            abort();
        }
        const onRetry = (failure, url) => {
            settings.onRetry?.(failure, url);
            this.lost(failure);
        };
        // Each request has a key of its own, because a stream is not stored with its reply.
        return { ...settings, ...this.overrides, key: undefined, signal: round.signal, onRetry };
    }
    async run() {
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
    async readStream() {
        const round = this.round = new AbortController();
        const items = this.items(round.signal);
        let gained = false;
        try {
            while (!this.closing.signal.aborted) {
                let item;
                try {
                    item = await unlessAborted(items.next(), this.closing.signal);
                }
                catch (cause) {
                    return { cause, gained };
                }
                if (item.done || this.closing.signal.aborted) {
                    break;
                }
                [gained, this.losses] = [true, 0];
                await this.source.handler.call(undefined, item.value);
            }
            return undefined;
        }
        finally {
            round.abort();
            items.return(undefined).catch(() => { }); // nobody reads this stream any more
        }
    }
    async *items(over) {
        const stream = await this.ask();
        if (!(Symbol.asyncIterator in Object(stream))) {
            throw invalid('the function that asks for the stream has returned none');
        }
        const iterator = stream[Symbol.asyncIterator]();
        // A call that this follower has not adopted must end too, also while an item is awaited.
        const release = () => void Promise.resolve(iterator.return?.()).catch(() => { });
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
        }
        finally {
            if (performance.now() - openedMs > MAX_FOLLOW_PAUSE_MS) {
                this.losses = 0; // it has worked, though there may have been nothing new
            }
        }
    }
    ask() {
        asking = this;
        try {
            return this.source.open(this);
        }
        finally {
            asking = undefined;
        }
    }
    lost(failure) {
        this.setConnected(false);
        this.options.onRetry?.(failure);
    }
    setConnected(connected) {
        if (connected !== this.connected) {
            this.connected = connected;
            this.options.onConnected?.(connected);
        }
    }
}
/** Keeps a stream that was released from looking like one that has ended. */
function throwIfReleased(over) {
    if (over.aborted) {
        const failure = aborted(over, 'yes');
        throw new BoroughError(failure.message, failure);
    }
}
/** Tells whether a stream is requested again, as Java's `FollowingStream` does. */
function isTemporary(error, subscribed) {
    if (error instanceof Refusal) {
        return error.code === 'MORE';
    }
    const { retryAfterMs, lasting } = failures.get(error) ?? {};
    switch (error.code) {
        case 'REPLY_HAD_STREAMS':
        case 'NOT_STARTED':
            return true;
        case 'NO_HANDLER':
        case 'TURN_FAILED':
        case 'ACTIVATION_FAILED':
        case 'HANDLER_FAILED':
            return subscribed; // it has worked: nodes may be being replaced
        case 'UNAUTHORIZED':
            return error.happened === 'yes'; // a token has expired within the stream, and the next request may have a new one
        default:
            return retryAfterMs !== undefined && !lasting
                || subscribed && error.code === 'BAD_RESPONSE' && (error.status ?? 0) >= 500;
    }
}
const REQUEST_OPTIONS = { token: true, headers: true, credentials: true, attemptMs: true, bigints: true };
const SERVICE_OPTIONS = { ...REQUEST_OPTIONS, key: true, signal: true, timeoutMs: true, ordered: true, maxPending: true, onRetry: true };
const FOLLOW_OPTIONS = { onConnected: true, onRetry: true, silenceMs: true, signal: true };
const CHANGES_OPTIONS = { ...REQUEST_OPTIONS, ...FOLLOW_OPTIONS, after: true };
/** Returns the options unless one is unknown: a page has no compiler that would notice a misspelled name. */
function requireKnown(options, names) {
    if (typeof options !== 'object' || options === null) {
        throw invalid('options: must be an object');
    }
    const unknown = Object.keys(options).find(name => !Object.keys(names).includes(name));
    if (unknown !== undefined) {
        throw invalid(`${unknown}: is none of the options ${Object.keys(names).sort().join(', ')}`);
    }
    return options;
}
function routeSettings(url, options) {
    const { document, location } = globalThis;
    let route;
    try {
        route = new URL(url, document?.baseURI ?? location?.href);
    }
    catch (cause) {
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
function checked(options) {
    const { urls, timeoutMs = 30_000, attemptMs = 5_000, token, key, credentials, maxPending = 1 } = options;
    if (!Array.isArray(urls) || urls.length === 0 || !Array.from(urls).every(isGateway)) {
        throw invalid('urls: must be one or more http or https addresses, without credentials or a query');
    }
    requireDurations({ timeoutMs, attemptMs });
    requireHeaderValues({ token, key });
    if (![undefined, 'omit', 'same-origin', 'include'].includes(credentials)) {
        throw invalid('credentials: must be omit, same-origin or include');
    }
    else if (!Number.isInteger(maxPending) || maxPending < 1) {
        throw invalid(`maxPending: ${maxPending} is no positive integer`);
    }
    return { ...options, timeoutMs, attemptMs };
}
function requireDurations(values) {
    for (const [name, ms] of Object.entries(values)) {
        if (!Number.isInteger(ms) || ms < 1 || ms > MAX_TIMEOUT_MS) {
            throw invalid(`${name}: ${ms} is not within 1 to ${MAX_TIMEOUT_MS}`);
        }
    }
}
function requireHeaderValues(values) {
    for (const [name, value] of Object.entries(values)) {
        if (value !== undefined && (typeof value !== 'string' || !HEADER_VALUE.test(value))) {
            throw invalid(`${name}: must be printable ASCII, and not begin or end with a blank`);
        }
    }
}
function requireFunctions(values) {
    for (const [name, value] of Object.entries(values)) {
        if (typeof value !== 'function') {
            throw invalid(`${name}: must be a function`);
        }
    }
}
function isGateway(url) {
    try {
        return typeof url === 'string' && new URL(url).host !== '' && /^https?:\/\/[^/@?#\s]+(\/[^?#\s]*)?$/i.test(url);
    }
    catch {
        return false;
    }
}
function segment(name) {
    // `fetch` resolves dots, also encoded ones. Half a surrogate pair has no UTF-8.
    if (typeof name !== 'string' || /^\.{0,2}$|\p{Surrogate}/u.test(name)) {
        throw new BoroughError(`the name ${JSON.stringify(name)} cannot be part of a URL`, { code: 'NAME_INVALID', happened: 'no' });
    }
    return encodeURIComponent(name);
}
function invalid(message, cause) {
    return new BoroughError(message, { code: 'INVALID_ARGUMENT', happened: 'no', cause });
}
async function call(settings, path, body, method = 'POST', query = '') {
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
        ...method === 'GET' && { cache: 'no-store' } };
    // The wall clock may be set back, and the other clock stands still while a computer sleeps.
    const [wallStart, start] = [Date.now(), performance.now()];
    const remainingMs = () => Math.floor(timeoutMs - Math.max(Date.now() - wallStart, performance.now() - start));
    let unknown = false; // a later refusal settles nothing: the earlier attempt may still be on its way
    const errorOf = (failure) => {
        // An earlier call may have had the caller's key. Only a refusal shows that the service has no reply for it.
        const doubted = failure.happened === 'no' && (unknown || settings.key !== undefined && !failure.refused);
        const error = new (failure.refused ? Refusal : BoroughError)(failure.message, { ...failure, key, happened: doubted ? 'maybe' : failure.happened });
        failures.set(error, failure);
        return error;
    };
    const unusable = new Set();
    let gateway = preferredGateways.get(urls) ?? 0;
    let patience = 1;
    for (let count = 0, leftMs = timeoutMs; !signal?.aborted; count++) {
        const url = urls[gateway % urls.length];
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
        } while (unusable.has(urls[gateway]));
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
function randomText() {
    return crypto.getRandomValues(new Uint32Array(4)).join('-');
}
function aborted(signal, happened) {
    return { code: 'ABORTED', message: 'the caller has aborted the call', happened, cause: signal.reason };
}
function sleep(ms, signal) {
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
function unlessAborted(promise, signal) {
    return new Promise((resolve, reject) => {
        const abort = () => reject(signal.reason);
        signal.addEventListener('abort', abort);
        Promise.resolve(promise).finally(() => signal.removeEventListener('abort', abort)).then(resolve, reject);
        if (signal.aborted) {
            abort();
        }
    });
}
async function attempt(url, request, limitMs, caller) {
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
        const id = response.status === 202 && request.method === 'GET' && Object(decode(text).value).id;
        return typeof id === 'string' ? { result: new OpenRun(id) } : response.status === 204 ? { result: null }
            : response.status === 200 && type === 'application/json' ? replyOf(text, bigints) : failureOf(response, text);
    }
    catch (cause) {
        return signal?.aborted ? aborted(signal, 'maybe') : lost(new URL(url).origin, connection.signal.aborted, cause);
    }
    finally {
        clearTimeout(timer);
        if (!streams) {
            signal?.removeEventListener('abort', close);
        }
    }
}
/** Adds the application's headers to a request. They replace none of the client's. */
async function withHeaders(request, { settings, remainingMs }, over) {
    const { headers: source, signal, ownRoute } = settings;
    const late = { code: 'TIMEOUT', message: 'headers: have not come in time', happened: 'no', retryAfterMs: 0 };
    let values;
    try {
        // The function runs in a later task, so that a follower which is asking does not adopt its calls.
        values = typeof source === 'function' ? await unlessAborted(Promise.resolve().then(() => source()), over) : source;
    }
    catch (cause) {
        // `fetch` fails with a TypeError while a login's server is away. So does a mistake, but at the first call.
        return signal?.aborted ? aborted(signal, 'no') : over.aborted ? late
            : { code: 'HEADERS_FAILED', message: 'headers: the function has failed', happened: 'no', cause,
                retryAfterMs: cause instanceof TypeError && ownRoute?.hasAnswered ? 0 : undefined };
    }
    try {
        const headers = new Headers(values);
        Object.entries(request.headers).forEach(([name, value]) => headers.set(name, value));
        return remainingMs() < 0 ? late : { ...request, headers }; // the computer may have slept meanwhile
    }
    catch { // its message would quote the header, which may be a secret
        return { code: 'INVALID_ARGUMENT', message: 'headers: a name or a value is not allowed in HTTP', happened: 'no' };
    }
}
function lost(gateway, late, cause) {
    const reason = Object(Object(cause).cause);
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
function isUnconnected({ code, syscall }) {
    return syscall === 'connect' || syscall === 'getaddrinfo'
        || ['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN', 'UND_ERR_CONNECT_TIMEOUT'].includes(String(code));
}
/** Reads a result: an object as it is, and any other value in an array of one. */
function replyOf(text, bigints) {
    const json = decode(text, bigints);
    const result = Array.isArray(json.value) ? json.value[0] : json.value;
    return json.problem === undefined ? { result } : unreadable(json.problem, result);
}
function unreadable(problem, body) {
    return { code: 'UNREADABLE_REPLY', message: `the call has run, but its reply ${problem}`, happened: 'yes', body };
}
/** Reads an error response, which a proxy may have sent. */
function failureOf({ status, headers }, text) {
    const retryAfterMs = retryAfterOf(headers);
    return boroughFailureOf(text, status, retryAfterMs)
        ?? { code: 'BAD_RESPONSE', message: `a response with the status ${status} is not Borough's`, status,
            happened: 'maybe', retryAfterMs: [408, 429, 502, 503, 504].includes(status) ? retryAfterMs : undefined };
}
function retryAfterOf(headers) {
    return 1_000 * Number(/^\d+$/.exec(headers.get('Retry-After') ?? '') ?? 0);
}
/** Reads the failures that only an application's own route has: those of its login, its start and its proxy. */
function routeFailureOf(response, type, text, { ownRoute, feed }) {
    const { status, headers } = response;
    if (response.type === 'opaqueredirect' || status >= 300 && status < 400) {
        return { code: 'REDIRECTED', message: 'the server has redirected the request, perhaps to a login', happened: 'no',
            status: status || undefined };
    }
    const known = status >= 400 ? boroughFailureOf(text, status, retryAfterOf(headers)) : undefined;
    if (known) {
        const deploys = known.code === 'NOT_STARTED' || known.code === 'NO_HANDLER' && ownRoute?.hasAnswered;
        return deploys && !known.refused ? { ...known, retryAfterMs: 0 } : known;
    }
    else if (status === 401 || status === 403) {
        const [code, what] = status === 401 ? ['UNAUTHORIZED', 'asks for a login'] : ['FORBIDDEN', 'forbids the request'];
        return { code, message: `the server ${what}`, status, happened: 'no', body: decode(text).value };
    }
    else if (type === 'application/json' && status !== 204 && !headers.has('Content-Length')
        && decode(text).value === undefined) { // a proxy may end a response whose source was cut
        return { code: 'CONNECTION_LOST', message: 'the reply was cut', status, happened: 'maybe', retryAfterMs: 0 };
    }
    else if (status < 300 && !feed) {
        return undefined;
    }
    const failure = failureOf(response, '');
    return status > 501 ? { ...failure, retryAfterMs: retryAfterOf(headers) } // proxies have statuses of their own
        : status >= 400 && status < 500 && status !== 408 ? { ...failure, happened: 'no' } : failure;
}
/** Reads an error of Borough's, whose number says what to do: see docs/reference/errors.md. */
function boroughFailureOf(text, httpStatus, retryAfterMs) {
    const { code, number, message, body, status: own } = Object(decode(text).value);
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
function streamOf({ body, headers }, type, { ownRoute, feed, silenceMs, bigints }) {
    const chunks = (limitMs) => chunksOf(body.getReader(), headers, limitMs, type === EVENTS);
    if (ownRoute && type === EVENTS) {
        const events = eventsOf(chunks(silenceMs ?? SILENCE_MS), bigints);
        return feed ? events : valuesOf(events);
    }
    return feed ? undefined : type === 'application/x-ndjson' ? itemsOf(chunks(silenceMs), bigints)
        : type === 'application/octet-stream' ? chunks(silenceMs) : undefined;
}
/** Gives a stream's failures their codes, and closes its connection however the caller leaves it. */
function stream(source, close, signal, errorOf) {
    let ended = false;
    const end = () => {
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
            let failure;
            try {
                const item = ended ? end() : await source.next();
                signal?.throwIfAborted();
                return item.done ? end() : { done: false, value: item.value };
            }
            catch (cause) {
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
function broken(how) {
    return { code: 'STREAM_BROKEN', message: `the stream ${how}`, happened: 'yes', retryAfterMs: 0 };
}
/** Is thrown by a stream's readers, to end the stream with this failure. */
class StreamFailure {
    failure;
    constructor(failure) {
        this.failure = failure;
    }
}
/** Only the wait for a chunk counts as silence, and not the time that the stream's reader takes. */
async function* chunksOf(reader, headers, silenceMs, hasHeartbeat) {
    const read = () => new Promise((resolve, reject) => {
        const timer = silenceMs === undefined ? undefined : setTimeout(() => reject(new StreamFailure({ ...broken(`has been silent for ${silenceMs} ms`), idle: !hasHeartbeat })), silenceMs);
        reader.read().finally(() => clearTimeout(timer)).then(resolve, reject);
    });
    for (let chunk = await read(); !chunk.done; chunk = await read()) {
        yield chunk.value;
    }
    if ('process' in globalThis && /close/i.test(headers.get('Connection') ?? '') && !headers.has('Content-Length')) {
        throw new Error('after Connection: close, Node.js does not tell a cut from the end');
    }
}
async function* linesOf(chunks, maxChars) {
    const decoder = new TextDecoder();
    let begun = '';
    for await (const chunk of chunks) {
        const lines = decoder.decode(chunk, { stream: true }).split('\n');
        lines[0] = begun + lines[0];
        begun = lines.pop();
        yield* lines;
        if (begun.length > maxChars) {
            throw new StreamFailure(unreadable(`has a line of more than ${maxChars / 1_048_576} MiB`));
        }
    }
    if (begun + decoder.decode() !== '') { // a proxy may end a response whose source was cut
        throw new Error('the last line is unfinished');
    }
}
function itemOf(text, bigints) {
    const { value, problem } = decode(text, bigints);
    if (problem !== undefined) {
        throw new StreamFailure(unreadable(problem, value));
    }
    return value;
}
async function* itemsOf(chunks, bigints) {
    for await (const line of linesOf(chunks, MAX_LINE_CHARS)) {
        if (line !== '') {
            yield itemOf(line, bigints);
        }
    }
}
/** Reads server-sent events, whose data is one line. Behind a proxy, a cut may look like the end of the response. */
async function* eventsOf(chunks, bigints) {
    let fields = {};
    for await (const line of linesOf(chunks, MAX_EVENT_CHARS)) {
        const [start, name] = /^(event|data|id): ?/.exec(line) ?? [''];
        if (name !== undefined) {
            fields[name] = line.slice(start.length).trimEnd();
        }
        else if (line === '' || line === '\r') {
            const { event: type = 'message', data, id } = fields;
            fields = {};
            if (type === 'failure') {
                const failure = boroughFailureOf(data ?? '', undefined, 0) ?? unreadable('has a failure without a code');
                throw new StreamFailure({ ...failure, happened: 'yes' });
            }
            else if (data !== undefined) {
                yield { type, id, value: itemOf(data, bigints), chars: data.length };
            }
        }
    }
    throw new Error('the response has ended without a last event');
}
async function* valuesOf(events) {
    for await (const { type, value } of events) {
        if (type === 'end') {
            return;
        }
        else if (type === 'message') {
            yield value;
        }
    }
}
// JSON
/** Writes arguments: one object as it is, and otherwise an array. A bare `{}` may be taken for no arguments. */
function bodyOf(args) {
    const values = args.map((value, index) => {
        try {
            return encode(jsonOf(value, ''), `argument ${index + 1}`, 0);
        }
        catch (cause) { // a getter or a toJSON may throw
            throw cause instanceof BoroughError ? cause : invalid(`argument ${index + 1}: cannot be read`, cause);
        }
    });
    return values.length === 0 ? null
        : values.length === 1 && values[0].startsWith('{"') ? values[0] : `[${values.join(',')}]`;
}
/** Applies `toJSON` as `JSON.stringify` does, but not that of a date or of bytes, which Java may read otherwise. */
function jsonOf(value, key) {
    const { toJSON } = Object(value) === value ? value : {};
    return typeof toJSON === 'function' && kindOf(value) !== 'Date' && !ArrayBuffer.isView(value)
        ? toJSON.call(value, key) : value;
}
function kindOf(value) {
    return Object.prototype.toString.call(value).slice('[object '.length, -1);
}
/** Tells whether an object has getters or data in its prototypes. */
function inheritsData(value) {
    const prototype = Object.getPrototypeOf(value);
    return prototype !== null && (inheritsData(prototype) || Object.entries(Object.getOwnPropertyDescriptors(prototype))
        .some(([name, property]) => name !== '__proto__' && typeof property.value !== 'function'));
}
/** Writes JSON, and refuses what `JSON.stringify` would change. Sorted keys give a repeated call the same bytes. */
function encode(value, where, depth) {
    if (depth > MAX_DEPTH) {
        throw invalid(`${where.slice(0, 100)}…: contains itself, or is nested too deeply`);
    }
    else if (typeof value === 'number' && !Number.isFinite(value)) {
        throw invalid(`${where}: ${value} is no number of JSON`);
    }
    else if (Number.isInteger(value) && !Number.isSafeInteger(value)) {
        throw invalid(`${where}: ${value} may have been rounded; pass a bigint`);
    }
    else if (typeof value === 'bigint') {
        return String(value);
    }
    else if (value === null || ['string', 'number', 'boolean'].includes(typeof value)) {
        return JSON.stringify(value);
    }
    else if (Array.isArray(value)) {
        const items = Array.from(value, (each, index) => encode(jsonOf(each, `${index}`), `${where}[${index}]`, depth + 1));
        return `[${items.join(',')}]`;
    }
    else if (JSON.isRawJSON?.(value)) {
        return JSON.stringify(value);
    }
    else if (kindOf(value) !== 'Object') {
        throw invalid(`${where}: ${kindOf(value)} has no JSON form`);
    }
    const own = Object.entries(value);
    if (own.length === 0 && inheritsData(value)) {
        throw invalid(`${where}: has only getters or inherited fields, which JSON leaves out; give it a toJSON`);
    }
    const fields = own.map(([name, each]) => [name, jsonOf(each, name)]).filter(([, each]) => each !== undefined)
        .sort(([one], [other]) => one < other ? -1 : 1)
        .map(([name, each]) => `${JSON.stringify(name)}:${encode(each, `${where}.${name}`, depth + 1)}`);
    return `{${fields.join(',')}}`;
}
/** Reads JSON. A number that would change becomes a string, and a problem. Old browsers show a reviver no digits. */
function decode(text, bigints = false) {
    let problem;
    let mark; // begins the strings that stand for bigints; random, so that no other string has it
    let quoted = false;
    const exact = text.replace(/\\.|"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g, token => {
        quoted = quoted !== (token === '"');
        if (quoted || /^["\\]/.test(token) || isExact(token)) {
            return token;
        }
        else if (bigints && !/[.eE]/.test(token)) {
            return `"${mark ??= `${randomText()}:`}${token}"`;
        }
        problem ??= `has the number ${token}, which JavaScript would round`;
        return `"${token}"`;
    });
    const revive = (_, value) => typeof value === 'string' && value.startsWith(mark) ? BigInt(value.slice(mark.length)) : value;
    try {
        return { value: JSON.parse(exact, mark === undefined ? undefined : revive), problem };
    }
    catch {
        return { value: undefined, problem: 'is no JSON' };
    }
}
function isExact(literal) {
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
function digitsOf(literal) {
    return literal.replace(/[eE].*|[-.]/g, '').replace(/^0+|0+$/g, '');
}
