import { amend, follow, link, panel, post, session as me } from './page.js';
import { announce, arrows, confirmed, count, duration, el, label, since, table } from './dom.js';

const name = 'sessions';
let chosen = {};
const ended = new Set(); // by this page, which therefore does not ask for them any more

const marks = row => el('span', { class: 'marks' }, row.hasAlarm && el('span', { class: 'badge critical' }, 'deadlock'), row.hasAlarm && ' ',
  row.blocked && el('span', { class: 'badge degraded' }, count(row.blocked, 'waiter', 'waiters')), row.blocked && ' ',
  row.blocked && label(row.blockedAt, link('locks', { path: row.blockedAt })));

export default {
  name,
  title: 'Sessions',
  queries: ({ filter = '', id }) => ['sessions?' + new URLSearchParams({ filter }), ...id && !ended.has(id) ? ['session?' + new URLSearchParams({ id })] : []],

  open(section) {
    const sum = el('span', { class: 'sum' });
    const filter = el('input', { type: 'search', placeholder: 'Name, session, address or user', 'aria-label': 'Filter', oninput: () => amend(name, { ...chosen, filter: filter.value }) });
    const rates = new Map();
    const list = table([
      { title: 'Session', cell: row => label(row.id, link(name, { ...chosen, id: row.id })), class: 'mono', still: true },
      { title: 'Client', cell: row => row.client || el('span', { class: 'quiet' }, 'not connected to this member'), class: 'short wide' },
      { title: 'Name', cell: row => row.name ? label(row.name) : el('span', { class: 'instead' }, row.client) },
      { title: 'Blocks', cell: marks },
      { title: 'User', cell: row => row.user, class: 'widest' },
      { title: 'Time left', cell: row => row.silent < 0 ? '' : duration(row.timeout - row.silent), class: 'num widest', still: true },
      { title: 'Ephemerals', cell: row => row.ephemerals || '', class: 'num wide' },
      { title: 'Watches', cell: row => row.watches || '', class: 'num widest' },
      { title: 'Requests/s', cell: row => row.rate ?? '', class: 'num wide', still: true }
    ], row => row.id, row => location.hash = link(name, { ...chosen, id: row.id }));
    section.append(el('div', { class: 'bar' }, filter, sum), list);
    section.addEventListener('keydown', event => arrows(event, section));
    let rows = [];
    let shown;
    let showDetail;
    return {
      choose(next) {
        chosen = next;
        follow(filter, chosen.filter);
        if (chosen.id !== shown) {
          shown = chosen.id;
          showDetail = shown ? detail(shown, () => rows.find(row => row.id === shown)?.name) : panel();
        }
        list.update(rows, shown);
      },
      update(view, data) {
        if (view === 'session') return showDetail?.(data);
        const now = performance.now();
        if (data.error) {
          rows = [];
          list.update(rows);
          sum.textContent = data.error;
          return;
        }
        rows = data.rows;
        for (const row of rows) {
          const last = rates.get(row.id);
          if (last && row.silent >= 0) row.rate = Math.round((row.requests - last.requests) * 1000 / (now - last.at));
          rates.set(row.id, { at: now, requests: row.requests });
        }
        list.update(rows, shown);
        sum.textContent = (rows.length < data.total ? rows.length + ' of ' : '') + count(data.total, 'session', 'sessions') + (data.marked ? '' : '; not all sessions that block others are marked yet');
      }
    };
  }
};

const MAX_NAMED = 5;
function listed(verb, znodes) {
  const paths = [...new Set(znodes.map(each => each.path))];
  return paths.length > 0 && el('p', {}, 'It ' + verb + ' ' + paths.slice(0, MAX_NAMED).join(', ') + (paths.length > MAX_NAMED ? ' and others.' : '.'));
}

function detail(id, clientName) {
  const showEnd = () => panel(id, 'id', el('p', { role: 'status' }, 'The session has ended.'));
  if (ended.has(id)) return showEnd();
  let last; // the latest answer
  const endSession = async state => {
    await post('end-session', { id, state }); // refused if it holds or waits for something else by now
    ended.add(id);
    if (!end.isConnected) return announce(el('p', {}, 'The session ' + id + ' has ended.'));
    amend(name, chosen);
    showEnd();
  };
  const owned = table([
    { title: 'Path', cell: each => label(each.path, link(!each.kind ? 'tree' : each.kind === 'queue' ? 'queues' : 'locks', { path: each.path })) },
    { title: 'Kind', cell: each => each.kind },
    { title: '', cell: each => each.kind ? el('span', { class: each.waits ? 'accent' : '' }, each.waits ? 'waits' : 'holds') : '', class: 'short' },
    { title: 'Znode age', cell: each => since(each.since), class: 'num' }
  ], each => each.znode);
  const chain = el('div');
  const nothing = el('p', { class: 'quiet' });
  const ask = ({ state, owned: znodes }) => confirmed('End the session ' + id + (clientName() ? ' of ' + clientName() : '') + '?', el('div', {},
    listed('holds', znodes.filter(each => !each.waits)), listed('waits for', znodes.filter(each => each.waits)),
    el('p', {}, 'The client loses its locks, its leadership and its ephemeral znodes at once. If it is unreachable, it may keep acting as the holder for up to its session timeout, at the same time as the next holder. Stop its process first.')),
  'End the session', () => endSession(state));
  const end = el('button', { class: 'danger', hidden: true, onclick: () => ask(last) }, 'End this session…');
  panel(id, 'id', nothing, owned, chain, me().writable && me().user && el('p', {}, end));
  return data => {
    last = data;
    owned.update(data.owned ?? []);
    owned.hidden = !data.owned?.length;
    nothing.textContent = '';
    end.hidden = Boolean(data.error);
    if (data.error) return chain.replaceChildren(el('p', { class: 'alarm' }, data.error));
    nothing.textContent = (!data.total ? 'This session owns no ephemeral znodes, so it holds no locks and waits for none.'
      : data.owned.length < data.total ? data.owned.length + ' of ' + count(data.total, 'ephemeral znode', 'ephemeral znodes') + ' shown.' : '') + (data.partial ? ' This list may be incomplete: ' + data.partial + '.' : '');
    const problems = new Map(data.owned.flatMap(each => (each.problems ?? []).map(problem => [problem.text, each.path])));
    chain.replaceChildren(...[...problems].map(([text, path]) => el('p', { class: 'alarm' }, path + ': ' + text)),
      ...data.chain.length ? [el('h2', {}, data.cycle ? 'Deadlock: these sessions wait for each other' : 'What it waits for')] : [],
      ...data.chain.map(wait => el('p', { class: data.cycle ? 'alarm' : '' }, wait.waiter === data.id ? 'It' : wait.waiter, ' waits for ', label(wait.path, link('locks', { path: wait.path }), ','), ' which ',
        label(wait.holder || wait.session, link(name, { id: wait.session })), ' holds')));
  };
}
