// The addresses of pages. They are in the URL's fragment, so that changing the page keeps the token in memory.

/** Returns the address of a page. Parameters that are null or undefined are left out. */
export function address(path, query = {}) {
  const given = new URLSearchParams(Object.entries(query).filter(([, value]) => value !== null && value !== undefined));
  return `#/${path.map(encodeURIComponent).join('/')}${given.size > 0 ? `?${given}` : ''}`;
}

/** Returns the segments and the parameters of the browser's address. A malformed address has no segment. */
export function currentAddress() {
  const [, path, query] = /^#?\/?([^?]*)\??(.*)$/s.exec(location.hash);
  try {
    return { path: path.split('/').map(decodeURIComponent), query: Object.fromEntries(new URLSearchParams(query)) };
  } catch {
    return { path: [], query: {} };
  }
}

/** Shows a page, and reads its data again if it is shown already. */
export function go(to) {
  if (new URL(to, location.href).href === location.href) {
    reload();
  } else {
    location.hash = to;
  }
}

export function reload() {
  window.dispatchEvent(new Event('hashchange'));
}

/** Shows the result of a change, by default on its own page, unless the user has left that page meanwhile. */
export function leave(page, to = location.hash) {
  if (!page.signal.aborted) {
    go(to);
  }
}
