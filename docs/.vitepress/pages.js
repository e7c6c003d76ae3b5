// Collects the site's pages: the README, the manual, and a page for each file or folder that they link to.
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, extname, join, posix } from 'node:path';
import { checkDiagrams, copyMermaid } from './diagrams.js';
import { JAVADOC, PAGES, ROOT, isExternal, isFolder, pageOf, targetOf } from './paths.js';

const CODE_OR_LINK = /(`+)[^]+?\1|(?<=\]\()[^)\s]+|(?<=^\[[^\]\n]+\]: )\S+/gm;
const LANGUAGES = {
  '.java': 'java', '.xml': 'xml', '.yaml': 'yaml', '.json': 'json', '.html': 'html', '.js': 'js', '.ts': 'ts',
};
const UNLISTED = '---\nsearch: false\nprev: false\nnext: false\naside: false\n---\n';

/** @type {(path: string) => string} */
const read = path => readFileSync(join(ROOT, path), 'utf8');

/**
 * Returns the tracked files below a folder, so that no data or key in a work tree gets into the site.
 * @type {(folder: string) => string[]}
 */
const filesOf = folder => execFileSync('git', ['ls-files', '-z', folder], { cwd: ROOT, encoding: 'utf8' })
  .split('\0').filter(file => file && existsSync(join(ROOT, file)) && posix.basename(file) !== 'README.md');

const wanted = new Set(['.', 'docs']);

/**
 * Adds a path to the site, and returns its address.
 * @type {(path: string) => string}
 */
function include(path) {
  if (/\.(png|svg|jpg)$/.test(path)) {
    cpSync(join(ROOT, path), join(PAGES, 'public', path));
    return `/${path}`;
  }
  wanted.add(path);
  return pageOf(path);
}

/** @type {(file: string) => string} */
function markdownPage(file) {
  return read(file).replace(CODE_OR_LINK, (link, code) =>
    code || isExternal(link) || link.startsWith('#') ? link
      : include(targetOf(file, link)) + link.replace(/[^#]*/, ''));
}

/** @type {(folder: string) => string} */
function folderPage(folder) {
  const readme = posix.join(folder, 'README.md');
  const list = () => filesOf(folder).map(file => `- [${posix.relative(folder, file)}](${include(file)})\n`).join('');
  if (!existsSync(join(ROOT, readme))) {
    return `${UNLISTED}# ${posix.basename(folder)}\n\`${folder}\`\n\n${list()}`;
  }
  return markdownPage(readme) + (folder === '.' || folder.startsWith('docs') ? '' : `\n## Files\n${list()}`);
}

/** @type {(file: string) => string} */
function sourcePage(file) {
  const fence = '`'.repeat(8);
  return `${UNLISTED}# ${posix.basename(file)}\n\`${file}\`\n\n`
    + `${fence}${LANGUAGES[extname(file)] ?? ''}\n${read(file).trimEnd()}\n${fence}\n`;
}

rmSync(PAGES, { recursive: true, force: true });
cpSync(JAVADOC, join(PAGES, 'public/api'), { recursive: true, dereference: true, filter: path => existsSync(path) });
copyMermaid();
for (const path of wanted) { // also visits what is added meanwhile
  const page = join(PAGES, pageOf(path));
  mkdirSync(dirname(page), { recursive: true });
  const text = isFolder(path) ? folderPage(path) : path.endsWith('.md') ? markdownPage(path) : sourcePage(path);
  await checkDiagrams(path, text);
  writeFileSync(page, text);
}
