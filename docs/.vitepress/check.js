// Fails if the built site has a broken link or anchor, or loads a file from another host. VitePress itself checks
// neither anchors nor the navigation.
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { SITE, isExternal } from './paths.js';

const REFERENCE = /<(a|link|script|img|iframe)\b[^>]*? (?:href|src)="(?!data:)([^"]*)"/g;

/** @type {(text: string) => string} */
const unescaped = text => text.replaceAll('&lt;', '<').replaceAll('&gt;', '>');

const pages = new Map(readdirSync(SITE, { recursive: true }).filter(file => file.endsWith('.html'))
  .map(file => [`/${file}`, readFileSync(join(SITE, file), 'utf8')]));
const anchors = new Map([...pages].map(([page, html]) =>
  [page, new Set([...html.matchAll(/ id="([^"]*)"/g)].map(([, id]) => unescaped(id)))]));

/** @type {(page: string, link: string) => boolean} */
function leadsSomewhere(page, link) {
  const { pathname, hash } = new URL(link, `file://${page}`);
  const file = decodeURIComponent(pathname).replace(/\/$/, '/index.html');
  return hash ? anchors.get(file)?.has(decodeURIComponent(hash.slice(1))) === true : existsSync(join(SITE, file));
}

for (const [page, html] of pages) {
  for (const [, tag, link] of html.matchAll(REFERENCE)) {
    if (isExternal(link) ? tag !== 'a' : !leadsSomewhere(page, link)) {
      console.error(`${page}: ${link} is not in the site`);
      process.exitCode = 1;
    }
  }
}
console.log(`Checked the links of ${pages.size} pages in ${SITE}`);
