import { amend, follow, link } from './page.js';
import { count, el, exactly, label, now, table, time, when } from './dom.js';

const name = 'changes';
let chosen = {};

const pages = { lock: 'locks', queue: 'queues', znode: 'tree' };
const tone = verb => /^(lost|moved)/.test(verb) ? 'alarm' : /^(got|leads)/.test(verb) ? 'accent' : 'verb';
const sentence = action => [
  action.session ? label(action.name || action.session, action.hasSessionPage && link('sessions', { id: action.session })) : 'the server', ' ',
  el('span', { class: tone(action.verb) }, action.verb), ' ', label(action.path, link(pages[action.target], { path: action.path })),
  action.note && el('span', { class: 'quiet' }, ' (' + action.note + ')')
];

// What a recipe did, with the znodes behind it.
const unfolding = (action, onOpen) => action.target === 'znode' ? el('div', { class: 'plain' }, ...sentence(action))
  : el('details', { ontoggle: event => event.target.open && onOpen() }, el('summary', {}, ...sentence(action)),
    ...action.rows.map(row => el('div', { class: 'znode' }, el('span', { class: 'quiet' }, row.what), label(row.path, link('tree', { path: row.path })))),
    action.znodes > action.rows.length && el('div', { class: 'znode quiet' }, 'and ' + count(action.znodes - action.rows.length, 'other', 'others')));

const gap = ({ from, to, reason }) => el('div', { class: 'gap' }, 'Gap from ' + exactly(from) + ' to ' + exactly(to) + ': ' + reason + '.');

// The actions with their znodes, and the gaps between them.
function entries({ actions, rows, gaps }) {
  const all = actions.map(action => ({ ...action, rows: action.rows.map(i => rows[i]) }));
  for (const each of gaps.toReversed()) all.splice(each.nextAction, 0, { ...each, at: each.to });
  return all;
}

export default {
  name,
  title: 'Changes',
  queries: ({ path = '/', filter = '' }) => ['changes?' + new URLSearchParams({ path: '/' + path.split('/').filter(Boolean).join('/'), filter })],

  open(section) {
    const path = el('input', { type: 'search', placeholder: 'Below this path', 'aria-label': 'Below this path', onchange: () => amend(name, { ...chosen, path: path.value.trim() || '/' }) });
    const filter = el('input', { type: 'search', placeholder: 'Filter', 'aria-label': 'Filter', oninput: () => amend(name, { ...chosen, filter: filter.value }) });
    const pause = el('button', { 'aria-pressed': 'false', onclick: () => hold(!isPaused) }, 'Pause');
    const hold = isHeld => {
      if (isHeld === isPaused) return;
      isPaused = isHeld;
      pause.textContent = isPaused ? 'Go on' : 'Pause';
      pause.setAttribute('aria-pressed', isPaused);
      if (isPaused) pausedAt = now();
      else shown = latest;
      show();
    };
    const list = table([
      { title: 'At', cell: action => el('span', {}, when(action.at), el('span', { class: 'wide' }, time(action.at).slice(8))), class: 'short quiet narrow' },
      { title: 'What', cell: action => action.reason ? gap(action) : unfolding(action, () => hold(true)), class: 'rest' }, // or the row would move away
      { title: 'Zxid', cell: action => action.zxid, class: 'num mono quiet widest' }
    ], action => action.reason ? action.reason + action.from : [action.zxid, action.session, action.verb, action.path, action.note, action.rows[0]?.path].join(' '));
    const empty = el('p', { class: 'empty' });
    const since = el('span', { class: 'sum' });
    section.append(el('div', { class: 'bar' }, path, filter, pause, since), list, empty);
    let latest;
    let shown; // differs from the latest answer while the list is paused
    let isPaused = false;
    let pausedAt;
    const show = () => {
      if (!shown) return;
      const rows = shown.error ? [] : entries(shown);
      list.update(rows);
      list.hidden = !rows.length;
      since.textContent = shown.error ? '' : 'since ' + exactly(shown.since) + (isPaused ? ', paused at ' + when(pausedAt) : '');
      empty.textContent = shown.error ?? (shown.actions.length ? '' : chosen.filter ? 'Nothing matches this filter since then.'
        : shown.gaps.length ? 'No change was recorded here since then.'
          : shown.complete ? 'Nothing has changed here since then. Changes appear as they happen.' : 'You may read nothing that changed here since then.');
    };
    return {
      choose(next) {
        const isOtherList = next.path !== chosen.path || next.filter !== chosen.filter;
        chosen = next;
        follow(path, next.path ?? '/');
        follow(filter, next.filter);
        if (isOtherList) hold(false); // or the page would still show the former list
      },
      update(view, data) {
        latest = data;
        if (!isPaused || data.error) shown = data;
        show();
      }
    };
  }
};
