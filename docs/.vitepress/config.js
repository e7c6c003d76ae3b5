import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { slug } from 'github-slugger';
import { defineConfig } from 'vitepress';
import { showDiagrams } from './diagrams.js';
import { PAGES, ROOT, SITE, TARGET, pageOf, targetOf } from './paths.js';
import { anchorRows, searchOptions } from './search.js';

const CONTENTS = 'docs/README.md';

// Each section of the table of contents is a part, and the link that begins a row of its table is a page.
const parts = readFileSync(join(ROOT, CONTENTS), 'utf8').split(/^## /m).slice(1).map((section, index) => ({
  text: section.split('\n')[0],
  collapsed: index > 1,
  items: [...section.matchAll(/^\| \[(.+?)\]\((.+?)\)/gm)]
    .map(([, text, link]) => ({ text, link: pageOf(targetOf(CONTENTS, link)) })),
})).filter(part => part.items.length > 0);

export default defineConfig({
  title: 'Borough',
  description: 'Durable objects for Vert.x',
  srcDir: PAGES,
  srcExclude: ['public/**'], // the Javadoc has licences in Markdown
  outDir: SITE,
  cacheDir: join(TARGET, 'cache'),
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  ignoreDeadLinks: 'localhostLinks',
  metaChunk: true,
  vite: { build: { chunkSizeWarningLimit: 2000 } }, // the search index, which is loaded on demand
  markdown: {
    anchor: { slugify: heading => slug(heading) },
    // Braces are text, as on GitHub: neither attributes nor expressions of Vue.
    attrs: { disable: true },
    config(markdown) {
      anchorRows(markdown);
      showDiagrams(markdown);
      const { rules } = markdown.renderer;
      for (const name of ['text', 'code_inline']) {
        const render = rules[name];
        rules[name] = (...all) => render(...all).replaceAll('{{', '&#123;&#123;');
      }
    },
  },
  themeConfig: {
    nav: [
      { text: 'Contents', link: pageOf('docs') },
      { text: 'Javadoc', link: '/api/index.html', target: '_self' },
      { text: 'Changelog', link: pageOf('CHANGELOG.md') },
    ],
    sidebar: parts,
    outline: [2, 3],
    search: { provider: 'local', options: searchOptions },
  },
});
