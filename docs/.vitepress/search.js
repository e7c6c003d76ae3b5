// The search finds sections. So that a name leads to its definition, the row of each error code, option and metric has
// an anchor, and is indexed as a section of its own.
const TABLES_OF_NAMES = /^docs\/reference\/(errors|options|metrics)\.md$/;
const ROW = /<tr>(\s*(?:<td>\d+<\/td>\s*)?<td><code>([\w.]+)<)/g;

/** @param {import('vitepress').MarkdownRenderer} markdown */
export function anchorRows({ renderer }) {
  const render = renderer.render.bind(renderer);
  renderer.render = (tokens, options, page) => {
    const html = render(tokens, options, page);
    return TABLES_OF_NAMES.test(page.relativePath) ? html.replace(ROW, '<tr id="row-$2">$1') : html;
  };
}

/** @type {import('vitepress').DefaultTheme.LocalSearchOptions} */
export const searchOptions = {
  detailedView: true,
  miniSearch: {
    searchOptions: {
      combineWith: 'AND',
      boostDocument: id => /^\/docs\/(start|guide|operating|reference)\//.test(id) ? 1 : 0.3,
    },
  },
  _render(source, page, markdown) {
    const html = markdown.render(source, page);
    return page.frontmatter?.search === false ? ''
      : html.replace(/<tr id="(.+?)">[^]*?<td>(<code>.*?)<\/td>/g, '<h6>$2<a href="#$1"></a></h6>');
  },
};
