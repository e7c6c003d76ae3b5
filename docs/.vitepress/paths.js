// Where the site is built, and which of its pages shows a path of the repository.
import { existsSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('../..', import.meta.url));
export const TARGET = join(ROOT, 'docs/target');
export const PAGES = join(TARGET, 'pages');
export const JAVADOC = join(TARGET, 'javadoc');
export const SITE = join(TARGET, 'site');

/** @type {(link: string) => boolean} */
export const isExternal = link => /^(https?:)?\/\//.test(link);

/** @type {(path: string) => boolean} */
export const isFolder = path => statSync(join(ROOT, path)).isDirectory();

/**
 * Returns the path that a link in a file names. A README stands for its folder.
 * @type {(file: string, link: string) => string}
 */
export function targetOf(file, link) {
  const path = posix.join(posix.dirname(file), decodeURI(link.replace(/#.*/, ''))).replace(/\/$/, '');
  if (path.startsWith('..') || !existsSync(join(ROOT, path))) {
    throw new Error(`${file}: the link ${link} leads to no file`);
  }
  return posix.basename(path) === 'README.md' ? posix.dirname(path) : path;
}

/**
 * Returns the page of a file or folder. Dots are replaced: VitePress skips hidden files and takes others for assets.
 * @type {(path: string) => string}
 */
export function pageOf(path) {
  const name = isFolder(path) ? posix.join(path, 'index') : path.replace(/\.md$/, '');
  return `/${name.replaceAll('.', '-')}.md`;
}
