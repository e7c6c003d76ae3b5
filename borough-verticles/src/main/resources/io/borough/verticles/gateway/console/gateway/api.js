// Requests to the gateway's public routes. The token is held here, in memory, and is sent only as a header.

/** The gateway's root, also behind a proxy that adds a prefix to the path. */
const ROOT = new URL('..', document.baseURI);
/** The gateway answers within five and a half seconds, and begins a feed within fifteen. */
const HEAD_TIMEOUT_MS = 20_000;

let token = null;
let unauthorized = () => {};

/** A refusal of the gateway with its HTTP status, or with the status 0 a request that had no response. */
export class Failure extends Error {
  constructor(status, code, message) {
    super(message);
    this.status = status;
    this.code = code;
  }

  /** Whether the same request may succeed later. */
  get mayPass() {
    return this.status === 0 || this.status === 429 || this.status >= 502;
  }

  /** Whether a write that failed in this way may have taken effect. */
  get isUncertain() {
    return this.status === 0 || this.status === 502 || this.status === 504;
  }
}

export function invalid(message) {
  return new Failure(400, 'INVALID_ARGUMENT', message);
}

export function disconnected() {
  return new Failure(0, 'DISCONNECTED', 'the node did not answer');
}

export function setToken(value) {
  token = value;
}

/** Sets what happens when the gateway refuses the credentials. */
export function whenUnauthorized(handler) {
  unauthorized = handler;
}

/** Encodes a text, or any bytes, as one segment of a path. */
function segment(part) {
  const encoded = typeof part === 'string' ? encodeURIComponent(part)
    : Array.from(part, byte => `%${byte.toString(16).padStart(2, '0')}`).join('');
  if (/^(\.|%2e){1,2}$/.test(encoded)) { // the browser would resolve it, and so address something else
    throw invalid('a browser cannot address a name or key that is one or two dots; use the borough command');
  }
  return encoded;
}

/** Repeats a path in base64url. The gateway refuses the request if a proxy has made another path of it. */
function intended(path) {
  return path.map(part => (typeof part === 'string' ? new TextEncoder().encode(part) : part))
    .map(bytes => btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join('')))
    .map(base64 => `/${base64.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')}`).join('');
}

function urlOf(path, query) {
  const parameters = Object.entries(query).filter(([, value]) => value !== null && value !== undefined)
    .map(([name, value]) => `${name}=${encodeURIComponent(value)}`).join('&');
  return ROOT.href + path.map(segment).join('/') + (parameters && `?${parameters}`);
}

/**
 * Sends a request, and returns its response when the head has come.
 *
 * @param path the segments of the path, each a text or bytes
 * @throws Failure for a status of 400 or more, and when the node cannot be reached
 */
export async function request(method, path, { query = {}, headers = {}, body, signal } = {}) {
  const url = urlOf(path, query);
  const all = new Headers(token ? { ...headers, Authorization: `Bearer ${token}` } : headers);
  all.set('Intended-Path', intended(path));
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(), HEAD_TIMEOUT_MS);
  const response = await connected(fetch(url, {
    method, body, headers: all, cache: 'no-store', signal: AbortSignal.any([late.signal, signal].filter(Boolean)),
  })).finally(() => clearTimeout(timer));
  if (response.ok) {
    return response;
  }
  const refusal = await response.json().catch(() => ({}));
  throw refused(response.status, refusal);
}

function refused(status, refusal) {
  if (refusal.code === 'UNAUTHORIZED' && refusal.number !== 500) { // 500 is the number of a handler's own refusal
    unauthorized();
  }
  return new Failure(status, refusal.code ?? `HTTP ${status}`, refusal.message ?? 'the response gave no reason');
}

function connected(promise) {
  return promise.catch(() => Promise.reject(disconnected()));
}

export async function json(path, options) {
  return connected((await request('GET', path, options)).json());
}

/** Sends a POST, and returns the JSON of its response. */
export async function posted(path, options) {
  return connected((await request('POST', path, options)).json());
}

/** Reads one page of a list: its items, whether there are more, and the headers. */
export async function list(path, options) {
  const response = await request('GET', path, options);
  const items = await connected(response.json());
  return { items, more: response.headers.get('Borough-More') === 'true', headers: response.headers };
}

/** Reads a response until it has so many bytes or has taken so long, and discards the rest. */
export async function beginning(response, limit, limitMs) {
  const bytes = new Uint8Array(limit);
  const reader = response.body?.getReader();
  let length = 0;
  let cut = false;
  const stop = () => {
    cut = true;
    reader.cancel();
  };
  const timer = setTimeout(stop, limitMs);
  try {
    for (let next; reader && !cut && !(next = await connected(reader.read())).done;) {
      bytes.set(next.value.subarray(0, limit - length), length);
      length += next.value.length;
      if (length > limit) {
        stop();
      }
    }
  } finally {
    clearTimeout(timer);
  }
  return { bytes: bytes.subarray(0, length), cut };
}

/** Yields the lines of JSON of a response as they come. A revision becomes a text, because it may exceed 2^53. */
export async function* lines(path, options) {
  const response = await request('GET', path, options);
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (let next; !(next = await connected(reader.read())).done;) {
    const whole = (rest + next.value).split('\n');
    rest = whole.pop();
    for (const text of whole.filter(Boolean)) {
      const line = JSON.parse(text.replace(/"revision":(\d+)/g, '"revision":"$1"'));
      if (line.type === 'failure') {
        throw refused({ UNAUTHORIZED: 401, FORBIDDEN: 403, COMPACTED: 410 }[line.code] ?? 503, line);
      }
      yield line;
    }
  }
}
