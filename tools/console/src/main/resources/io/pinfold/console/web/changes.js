import { amend, follow, link } from './page.js';
import { count, el, label, table, time, when } from './dom.js';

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

const searched = action => [action.name, action.session, action.verb, action.path, action.note, action.zxid, ...action.rows.map(row => row.what + ' ' + row.path)].join(' ').toLowerCase();

export default {
  name,
  title: 'Changes',
  queries: ({ path = '/' }) => ['changes?' + new URLSearchParams({ path: '/' + path.split('/').filter(Boolean).join('/') })],

  open(section) {
    const path = el('input', { type: 'search', placeholder: 'Below this path', 'aria-label': 'Below this path', onchange: () => amend(name, { ...chosen, path: path.value || '/' }) });
    const filter = el('input', { type: 'search', placeholder: 'Filter', 'aria-label': 'Filter', oninput: () => amend(name, { ...chosen, filter: filter.value }) });
    const pause = el('button', { 'aria-pressed': 'false', onclick: () => hold(!isPaused) }, 'Pause');
    const hold = isHeld => {
      isPaused = isHeld;
      pause.textContent = isPaused ? 'Go on' : 'Pause';
      pause.setAttribute('aria-pressed', isPaused);
      if (!isPaused) rows = latest;
      show();
    };
    const list = table([
      { title: 'At', cell: action => el('span', {}, when(action.at), el('span', { class: 'wide' }, time(action.at).slice(8))), class: 'short quiet narrow' },
      { title: 'What', cell: action => unfolding(action, () => hold(true)), class: 'rest' }, // or the row would move away
      { title: 'Zxid', cell: action => action.zxid, class: 'num mono quiet widest' }
    ], action => [action.zxid, action.session, action.verb, action.path, action.note, action.rows[0]?.path].join(' '));
    const empty = el('p', { class: 'empty' });
    const since = el('span', { class: 'sum' });
    section.append(el('div', { class: 'bar' }, path, filter, pause, since), list, empty);
    let rows = [];
    let latest = [];
    let isComplete = true;
    let isPaused = false;
    const show = () => {
      const text = filter.value.toLowerCase();
      const matching = rows.filter(action => !text || searched(action).includes(text));
      list.update(matching);
      list.hidden = !matching.length;
      empty.textContent = matching.length ? '' : text ? 'Nothing matches this filter.' : isComplete ? 'Nothing has changed here since then. Changes appear as they happen.' : 'You may read nothing that changed here since then.';
    };
    return {
      choose(next) {
        const isOtherPath = next.path !== chosen.path;
        chosen = next;
        follow(path, next.path ?? '/');
        follow(filter, next.filter);
        if (isOtherPath && isPaused) hold(false); // or the list would still show the former path
        else if (since.textContent) show();
      },
      update(view, data) {
        if (data.error) {
          rows = latest = [];
          show();
          empty.textContent = data.error;
          return;
        }
        latest = data.actions.map(action => ({ ...action, rows: action.rows.map(i => data.rows[i]) }));
        isComplete = data.complete;
        since.textContent = 'since ' + when(data.since) + time(data.since).slice(8);
        if (isPaused) return;
        rows = latest;
        show();
      }
    };
  }
};
