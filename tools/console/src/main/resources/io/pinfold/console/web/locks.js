import { amend, follow, link, panel } from './page.js';
import { arrows, badges, count, el, exactly, label, since, table } from './dom.js';

const name = 'locks';
let chosen = {};

// The holders of a semaphore are its permits, and one owner can have several.
function who({ kind, holder, holders, owners, mayHaveMoreOwners, size }) {
  const isSemaphore = kind === 'semaphore';
  const others = (isSemaphore ? owners : holders) - 1;
  return el('span', {}, holders ? label(holder ?? 'not readable') : el('span', { class: 'quiet' }, 'free'),
    others > 0 && ' and ' + (isSemaphore && mayHaveMoreOwners ? 'at least ' : '') + count(others, 'other', 'others'),
    isSemaphore && el('span', { class: 'quiet' }, ', ' + (size ? holders.toLocaleString('en') + ' of ' : '') + count(size || holders, 'permit', 'permits')));
}

export default {
  name,
  title: 'Locks and elections',
  queries: ({ filter = '', path }) => ['locks?' + new URLSearchParams({ filter }), ...path ? ['why?' + new URLSearchParams({ path })] : []],

  open(section) {
    const sum = el('span', { class: 'sum' });
    const filter = el('input', { type: 'search', placeholder: 'Path, holder, waiter or session', 'aria-label': 'Filter', oninput: () => amend(name, { ...chosen, filter: filter.value }) });
    const list = table([
      { title: 'Path', cell: row => el('span', {}, label(row.path, link(name, { ...chosen, path: row.path })), ...badges(row)), still: true },
      { title: 'Kind', cell: row => row.kind, class: 'short wide' },
      { title: 'Holder', cell: who },
      { title: 'Since request', cell: row => row.since ? since(row.since) : '', class: 'num wide' },
      { title: 'Waiters', cell: row => row.waiters ? el('span', { class: 'accent' }, row.waiters.toLocaleString('en')) : '', class: 'num' },
      { title: 'Longest wait', cell: row => row.waitingSince ? since(row.waitingSince) : '', class: 'num lasting' }
    ], row => row.path, row => location.hash = link(name, { ...chosen, path: row.path }));
    const empty = el('p', { class: 'empty' });
    section.append(el('div', { class: 'bar' }, filter, sum), list, empty);
    section.addEventListener('keydown', event => arrows(event, section));
    let rows = [];
    let shown;
    let showDetail;
    return {
      choose(next) {
        chosen = next;
        follow(filter, chosen.filter);
        if (chosen.path !== shown) {
          shown = chosen.path;
          showDetail = shown ? detail(shown) : panel();
        }
        list.update(rows, chosen.path);
      },
      update(view, data) {
        if (view === 'why') return showDetail?.(data);
        if (data.error) {
          rows = [];
          list.update(rows);
          sum.textContent = data.error;
          return;
        }
        rows = data.rows;
        list.update(rows, chosen.path);
        list.hidden = !rows.length;
        sum.textContent = !data.total && data.complete ? '' : (rows.length < data.total ? rows.length + ' of ' : '') + count(data.total, 'lock', 'locks') + ', ' + (data.contended || 'none') + ' with waiters';
        empty.textContent = rows.length || !data.complete ? '' : chosen.filter
          ? 'Nothing matches this filter.'
          : 'No lock, semaphore or election is in use. They appear here as soon as a client uses one.';
      }
    };
  }
};

// What is known of one lock. Made once, then only what changes is replaced.
function detail(path) {
  const summary = el('p');
  const problems = el('div');
  const seats = table([
    { title: 'Role', cell: seat => seat.role, class: 'short quiet' },
    { title: 'Owner', cell: seat => el('span', {}, label(seat.who || '?'), seat.note && el('p', { class: 'quiet' }, seat.note)) },
    { title: 'Session', cell: seat => label(seat.session, link('sessions', { id: seat.session })), class: 'mono' },
    { title: 'Since request', cell: seat => since(Date.parse(seat.since)), class: 'num' }
  ], seat => seat.path);
  const token = el('dd', { class: 'mono' });
  const more = el('div', {}, el('dl', {}, el('dt', {}, 'Fencing token'), token));
  const history = table([
    { title: 'Acquired at', cell: each => each.at ? exactly(each.at) : el('span', { class: 'quiet' }, 'unknown'), class: 'short' },
    { title: 'Holder', cell: each => label(each.holder || '?') },
    { title: 'Token', cell: each => label(each.token), class: 'mono' }
  ], each => each.token);
  const past = el('div', {}, el('h2', {}, 'Holders since the console was opened'), history);
  panel(path, 'path', summary, problems, seats, more, past);
  return ({ error, diagnosis, handOvers }) => {
    seats.hidden = more.hidden = past.hidden = true;
    if (error) {
      summary.textContent = token.textContent = '';
      seats.update([]);
      history.update([]);
      problems.replaceChildren(el('p', { class: 'alarm' }, error));
      return;
    }
    const isGone = diagnosis.kind === 'nothing'; // the first fault says so, but the server removes the znode of every free lock
    summary.textContent = isGone ? 'Nobody holds or waits for this path. It has no znode, which is normal for a free lock.' : diagnosis.kind + ', ' + diagnosis.verdict;
    problems.replaceChildren(...diagnosis.faults.slice(isGone ? 1 : 0).map(fault => el('p', { class: 'alarm' }, fault)), ...[diagnosis.doubt, ...diagnosis.gaps ?? []].filter(Boolean).map(doubt => el('p', {}, doubt)));
    seats.update(diagnosis.seats);
    seats.hidden = more.hidden = !diagnosis.seats.length;
    token.textContent = diagnosis.seats[0]?.tokenText ?? '';
    history.update([...handOvers].reverse());
    past.hidden = !handOvers.length;
  };
}
