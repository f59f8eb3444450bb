import { address, amend, follow, get, link } from './page.js';
import { count, el, label, since, table } from './dom.js';
import { detail } from './znode.js';

const name = 'tree';
const ROW = 29; // pixels, as in the style sheet
const BEYOND = 10; // rows above and below what is visible
const MAX_VISIBLE = 80; // rows, as in the style sheet; the server sends up to 100
let chosen = {};
let from = 0;
let visible = 30;

const child = (path, node) => (path === '/' ? '/' : path + '/') + node;
const parts = path => path === '/' ? [] : path.slice(1).split('/');
const steps = path => parts(path).map((part, i, all) => [part, '/' + all.slice(0, i + 1).join('/')]);

addEventListener('resize', () => document.querySelector('.scroll') && amend(name, address().parameters)); // more rows may fit

export default {
  name,
  title: 'Tree',
  queries: ({ path = '/', node }) => ['children?' + new URLSearchParams({ path, from, count: Math.min(MAX_VISIBLE, visible) + 2 * BEYOND }), 'znode?' + new URLSearchParams({ path: node ?? path })],

  open(section) {
    const where = el('span', { class: 'path' });
    const sum = el('span', { class: 'sum' });
    const find = el('input', { type: 'search', placeholder: 'Search below this path', 'aria-label': 'Search below this path', onkeydown: event => event.key === 'Enter' && ask(find.value.trim()), oninput: () => find.value || ask('') });
    const list = table([
      { title: 'Name', cell: row => row.name ? row.children ? label(row.name + '/', link(name, { path: child(path, row.name) })) : label(row.name, link(name, { path, node: child(path, row.name) })) : el('span', { class: 'quiet' }, 'not readable') },
      { title: 'Children', cell: row => row.children ? row.children.toLocaleString('en') : '', class: 'num' },
      { title: 'Bytes', cell: row => row.bytes ? row.bytes.toLocaleString('en') : '', class: 'num wide' },
      { title: 'Modified', cell: row => row.modified ? since(row.modified) : '', class: 'num' }
    ], row => row.name || 'hidden ' + row.number, row => row.name && open(row));
    const before = el('div');
    const after = el('div');
    const scroll = el('div', { class: 'scroll', tabindex: '-1', onscroll: () => {
      clearTimeout(timer);
      timer = setTimeout(move, 40);
    } }, before, list, after);
    const found = el('div');
    section.append(el('div', { class: 'bar' }, where, sum, el('span', { class: 'end' }, find)), found, scroll);
    let path;
    let timer;
    let shown;
    let showZnode;
    let abort;
    let searched;
    let isLocated = false; // whether the list was scrolled to the chosen child

    const open = row => { location.hash = row.children ? link(name, { path: child(path, row.name) }) : link(name, { path, node: child(path, row.name) }); };
    const move = () => {
      const next = Math.max(0, Math.floor(scroll.scrollTop / ROW) - BEYOND);
      if (next === from) return;
      from = next;
      amend(name, chosen);
    };
    const chosenChild = () => shown !== path && shown === child(path, parts(shown).at(-1)) ? parts(shown).at(-1) : undefined;
    // Scrolls to the chosen child, unless it is in sight. Only the server knows the position of one that is not among the rows.
    const locate = async rows => {
      const [znode, at] = [shown, chosenChild()];
      if (isLocated || !at || scroll.hidden) return;
      isLocated = true;
      const number = rows.find(row => row.name === at)?.number
        ?? await get('children?' + new URLSearchParams({ path, at, count: 0 })).then(page => page.from, () => undefined);
      if (number === undefined || znode !== shown) return;
      const top = list.tHead.offsetHeight + number * ROW;
      if (top + ROW <= scroll.scrollTop || top + ROW / 2 > scroll.scrollTop + scroll.clientHeight) scroll.scrollTop = top - scroll.clientHeight / 2;
    };
    const ask = text => {
      searched = undefined; // the same search may be repeated
      amend(name, { ...chosen, find: text }, text !== '' && text !== chosen.find);
    };
    const stop = () => {
      abort?.abort();
      found.replaceChildren();
      scroll.hidden = false;
    };
    const search = async () => {
      stop();
      abort = new AbortController();
      scroll.hidden = true;
      found.replaceChildren(el('p', { class: 'quiet' }, 'Searching below ' + path + ' … ', el('button', { onclick: () => ask('') }, 'Stop')));
      try {
        const { paths, partial } = await get('find?' + new URLSearchParams({ path, text: find.value }), abort.signal);
        found.replaceChildren(el('p', { class: 'quiet' }, count(paths.length, 'znode', 'znodes') + ' found' + (partial ? '. The list is incomplete: ' + partial : '')), ...paths.map(each => el('p', { class: 'path' }, label(each, link(name, { path: each })))));
      } catch (failure) {
        if (failure.name !== 'AbortError') found.replaceChildren(el('p', { class: 'alarm' }, failure.message));
      }
    };

    return {
      choose(next) {
        chosen = next;
        visible = Math.ceil(Math.max(200, innerHeight - 150) / ROW);
        if (path !== (next.path ?? '/')) {
          path = next.path ?? '/';
          from = 0;
          scroll.scrollTop = 0;
          list.update([]);
          where.replaceChildren(el('a', { href: link(name) }, '/'), ...steps(path).flatMap(([part, to], i) => [i ? ' / ' : ' ', label(part, link(name, { path: to }))]));
        }
        const wanted = link(name, { path, find: next.find });
        if (wanted !== searched) {
          searched = wanted;
          follow(find, next.find);
          if (next.find) search();
          else stop();
        }
        const znode = next.node ?? path;
        if (znode !== shown) {
          shown = znode;
          isLocated = false;
          showZnode = detail(znode, znode !== path);
        }
      },
      update(view, data) {
        if (view === 'znode') return showZnode(data);
        if (data.error) {
          sum.textContent = data.error;
          list.update([]);
          if (!data.isMissing) { // the login that may read the results may have ended
            searched = undefined;
            stop();
          }
          return;
        }
        before.style.height = data.from * ROW + 'px';
        after.style.height = Math.max(0, data.total - data.from - data.rows.length) * ROW + 'px';
        data.rows.forEach((row, i) => { row.number = data.from + i; });
        list.update(data.rows, chosenChild());
        list.hidden = !data.rows.length;
        locate(data.rows);
        sum.textContent = data.total ? count(data.total, 'child', 'children') + (data.order === 'creation' ? ', oldest first' : '') : 'no children';
      }
    };
  }
};
