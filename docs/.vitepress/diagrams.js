// Shows blocks of the language `mermaid` as diagrams, which theme/Diagram.vue draws in the browser. The site serves
// Mermaid's prebuilt script as it is, because bundling it would slow the build.
import { cpSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { PAGES } from './paths.js';

const SCRIPT = createRequire(import.meta.url).resolve('@mermaid-js/tiny/dist/mermaid.tiny.js');
const BLOCK = /^ *```mermaid\n([^]*?)^ *```$/gm;

/** @param {import('vitepress').MarkdownRenderer} markdown */
export function showDiagrams({ renderer: { rules } }) {
  const render = rules.fence;
  rules.fence = (tokens, index, ...rest) => tokens[index].info === 'mermaid'
    ? `<Diagram code="${encodeURIComponent(tokens[index].content)}" />\n` : render(tokens, index, ...rest);
}

export function copyMermaid() {
  cpSync(SCRIPT, join(PAGES, 'public/mermaid.js'));
}

/** Loads Mermaid without a browser. The window has only what its sanitizer and its parsers look for. */
function loadMermaid() {
  const window = {
    document: { nodeType: 9, createElement: () => ({}) },
    Element: class {},
    CSS: { supports: () => false },
    addEventListener() {},
  };
  return runInNewContext(`${readFileSync(SCRIPT, 'utf8')}; mermaid`, { window, console, structuredClone });
}

let mermaid;

/**
 * Throws if a diagram of a page has a syntax error.
 * @type {(file: string, text: string) => Promise<void>}
 */
export async function checkDiagrams(file, text) {
  for (const [, code] of text.matchAll(BLOCK)) {
    mermaid ??= loadMermaid();
    await mermaid.parse(code).catch(failure => {
      throw new Error(`${file}: a diagram cannot be read. ${failure.message}`);
    });
  }
}
