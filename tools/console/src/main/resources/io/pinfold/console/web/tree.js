import { amend, follow, get, link, panel, post, session as me } from './page.js';
import { count, el, label, since, table } from './dom.js';
import { lineEnds } from './lines.js';
import { remove } from './deletion.js';

const name = 'tree';
const ROW = 29; // pixels, as in the style sheet
const MAX_EDITED_BYTES = 1 << 16; // the server shows no more of a value
const BEYOND = 10; // rows above and below what is visible
let chosen = {};
let from = 0;
let visible = 30;

const child = (path, node) => (path === '/' ? '/' : path + '/') + node;
const parts = path => path === '/' ? [] : path.slice(1).split('/');
const steps = path => parts(path).map((part, i, all) => [part, '/' + all.slice(0, i + 1).join('/')]);

export default {
  name,
  title: 'Tree',
  queries: ({ path = '/', node }) => ['children?' + new URLSearchParams({ path, from, count: Math.min(60, visible + 2 * BEYOND) }), 'znode?' + new URLSearchParams({ path: node ?? path })],

  open(section) {
    const where = el('span', { class: 'path' });
    const sum = el('span', { class: 'sum' });
    const find = el('input', { type: 'search', placeholder: 'Search below this path', 'aria-label': 'Search below this path', onkeydown: event => event.key === 'Enter' && ask(find.value), oninput: () => find.value || ask('') });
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

    const open = row => { location.hash = row.children ? link(name, { path: child(path, row.name) }) : link(name, { path, node: child(path, row.name) }); };
    const move = () => {
      const next = Math.max(0, Math.floor(scroll.scrollTop / ROW) - BEYOND);
      if (next === from) return;
      from = next;
      amend(name, chosen);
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
          showZnode = detail(znode, path);
        }
      },
      update(view, data) {
        if (view === 'znode') return showZnode(data);
        if (data.error) {
          sum.textContent = data.error;
          list.update([]);
          return;
        }
        before.style.height = data.from * ROW + 'px';
        after.style.height = Math.max(0, data.total - data.from - data.rows.length) * ROW + 'px';
        data.rows.forEach((row, i) => { row.number = data.from + i; });
        list.update(data.rows, parts(shown).at(-1));
        list.hidden = !data.rows.length;
        sum.textContent = data.total ? count(data.total, 'child', 'children') + (data.order === 'creation' ? ', oldest first' : '') : 'no children';
      }
    };
  }
};

const hex = text => [...new TextEncoder().encode(text)].map(byte => byte.toString(16).padStart(2, '0')).join(' ');
// Indents JSON and changes nothing else. Parsed values would lose digits, repeated keys and the order of keys.
function formatted(text) {
  if (!/^\s*[[{]/.test(text)) return undefined;
  try {
    JSON.parse(text);
  } catch {
    return undefined;
  }
  let depth = 0;
  const line = () => '\n' + '  '.repeat(Math.min(depth, 40));
  return text.replace(/"(?:[^"\\]|\\[^])*"|\[\s*]|{\s*}|[[\]{},:]|\s+/g, token => {
    switch (token) {
      case '[': case '{': depth++; return token + line();
      case ']': case '}': depth--; return line() + token;
      case ',': return token + line();
      case ':': return ': ';
      default: return token[0] === '"' ? token : token.replace(/\s/g, '');
    }
  });
}

function detail(path, directory) {
  const facts = el('dl');
  const value = el('div');
  const tools = el('p', { class: 'bar' });
  let last;
  let isEdited = false;
  let review; // compares the edit with the latest value
  let warning;
  panel(path, path === directory ? undefined : link(name, { path: directory }), value, tools, el('h2', {}, 'Znode'), facts);

  const show = data => {
    if (data.text === undefined && data.hex === undefined) {
      value.replaceChildren(el('p', { class: 'quiet' }, data.bytes ? count(data.bytes, 'byte', 'bytes') + '. Log in to see values.' : 'The znode has no value.'));
      return;
    }
    const text = data.text ?? data.hex;
    const json = data.text && formatted(data.text);
    const box = el('pre', { class: 'mono', tabindex: '0' }, json ?? text);
    const as = (title, content) => el('button', { onclick: () => { box.textContent = content; } }, title);
    value.replaceChildren(...text ? [box] : [el('p', { class: 'quiet' }, 'The value is empty.')], ...data.text ? [el('p', { class: 'bar' }, json && as('JSON', json), as('Text', data.text), as('Hex', hex(data.text)))] : []);
    if (!data.isWhole) value.append(el('p', { class: 'quiet' }, 'Only the beginning is shown.'));
  };
  // The text, its version and its znode are those that were shown together.
  const edit = () => {
    const { text, version, mzxid } = last;
    const lines = lineEnds(text);
    isEdited = true;
    const box = el('textarea', { class: 'mono', 'aria-label': 'Value', oninput: () => lines.change(box.value) });
    box.value = text;
    warning = el('p', { class: 'alarm' });
    const done = () => { isEdited = false; show(last); allow(); };
    let sent; // the text of the last save
    let isUnknown = false; // whether a save may have been applied
    const isSaved = () => last.mzxid !== mzxid && last.isWhole && last.text === sent && sent === lines.text();
    review = () => {
      if (value.inert) return; // the change may be the save that is under way
      if (isSaved()) return done();
      warning.textContent = (isUnknown ? 'The value was changed, and it is unknown whether your earlier save was applied.'
        : 'The value was changed in the meantime, so yours cannot be saved.') + ' Copy your text, cancel, and edit the new value.';
    };
    const save = async () => {
      lines.change(box.value);
      if (lines.text() === text && !isUnknown) return done();
      if (new Blob([lines.text()]).size > MAX_EDITED_BYTES) {
        warning.textContent = 'Nothing was saved, because the editor takes at most 64 KiB. Use pinfold set for a larger value.';
        return;
      }
      value.inert = true; // what somebody types meanwhile would be neither saved nor kept
      sent = lines.text();
      const failure = await post('set', { path, version, mzxid, value: sent }).then(() => undefined, error => error);
      isUnknown ||= Boolean(failure?.isUnknown);
      last = await get('znode?' + new URLSearchParams({ path })).catch(() => last);
      value.inert = false;
      if (!failure || isSaved()) return done();
      if (isUnknown && last.mzxid !== mzxid) review();
      else warning.textContent = failure.message;
      box.focus();
    };
    value.replaceChildren(box, warning, el('p', { class: 'bar' }, el('button', { onclick: save }, 'Save'), el('button', { onclick: done }, 'Cancel')));
    allow();
    box.focus();
  };
  const change = el('button', { onclick: edit }, 'Edit');
  // Only text that is shown as a whole can be edited.
  const allow = () => {
    const obstacle = last.text === undefined ? 'The value is not text.' : last.isWhole ? '' : 'The value is too long to edit here.';
    change.disabled = isEdited || obstacle !== '';
    change.title = obstacle;
  };

  return data => {
    if (data.error) {
      if (isEdited) warning.textContent = data.error;
      else value.replaceChildren(el('p', { class: 'alarm' }, data.error));
      return;
    }
    const isFirst = !last;
    const isChanged = data.mzxid !== last?.mzxid;
    last = data;
    if (!isEdited) show(data);
    else if (isChanged) review();
    if (isFirst && me().writable && me().user && path !== '/') {
      tools.append(change, el('button', { class: 'danger', onclick: () => remove(path, tools).catch(failure => alert(failure.message)) }, 'Delete…'));
    }
    allow();
    const rows = {
      Version: data.version, Size: count(data.bytes, 'byte', 'bytes'), Created: data.created ? new Date(data.created).toLocaleString() : 'with the server', Modified: data.modified ? new Date(data.modified).toLocaleString() : '',
      ACL: data.acl.join(', '), Session: data.session && el('a', { href: link('sessions', { id: data.session }), class: 'mono' }, data.session),
      'Watched by': data.watchers.join(', ') + (data.hasMoreWatchers ? ' and others' : ''), czxid: data.czxid, mzxid: data.mzxid, pzxid: data.pzxid
    };
    facts.replaceChildren(...Object.entries(rows).filter(([, fact]) => fact !== '').flatMap(([title, fact]) => [el('dt', {}, title), el('dd', {}, fact instanceof Node ? fact : String(fact))]));
  };
}
