import { amend, follow, link, panel, post, session as me } from './page.js';
import { arrows, badges, count, el, label, now, since, table, when } from './dom.js';

const name = 'queues';
let chosen = {};
const number = value => value ? value.toLocaleString('en') : '';
const active = ({ consumers: [first, ...others] }) => first ? el('span', {}, label(first.name || first.session), others.length > 0 && ' and ' + count(others.length, 'other', 'others')) : '';

export default {
  name,
  title: 'Queues',
  queries: ({ filter = '', path }) => ['queues?' + new URLSearchParams({ filter }), ...path ? ['items?' + new URLSearchParams({ path })] : []],

  open(section) {
    const sum = el('span', { class: 'sum' });
    const filter = el('input', { type: 'search', placeholder: 'Path or consumer', 'aria-label': 'Filter', oninput: () => amend(name, { ...chosen, filter: filter.value }) });
    const list = table([
      { title: 'Path', cell: row => el('span', {}, label(row.path, link(name, { ...chosen, path: row.path })), ...badges(row), row.isPaused && ' ', row.isPaused && el('span', { class: 'badge' }, 'paused')), still: true },
      { title: 'Active consumers', cell: active, class: 'wide', still: true },
      { title: 'Waiting', cell: row => number(row.waiting), class: 'num' },
      { title: 'Claimed', cell: row => number(row.claimed), class: 'num' },
      { title: 'Delayed', cell: row => number(row.delayed), class: 'num wide' },
      { title: 'Dead', cell: row => row.dead ? el('span', { class: 'alarm' }, number(row.dead)) : '', class: 'num' },
      { title: 'Oldest item', cell: row => row.oldest ? since(row.oldest) : '', class: 'num lasting' },
      { title: 'Removed per minute', cell: row => number(row.perMinute), class: 'num wide', still: true }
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
        list.update(rows, shown);
        showDetail?.row(rows.find(row => row.path === shown));
      },
      update(view, data) {
        if (view === 'items') return showDetail?.items(data);
        if (data.error) {
          rows = [];
          list.update(rows);
          showDetail?.row();
          sum.textContent = data.error;
          return;
        }
        rows = data.rows;
        list.update(rows, shown);
        showDetail?.row(rows.find(row => row.path === shown));
        list.hidden = !rows.length;
        sum.textContent = (rows.length < data.total ? rows.length + ' of ' : '') + count(data.total, 'queue', 'queues');
        empty.textContent = rows.length || !data.complete ? '' : chosen.filter ? 'Nothing matches this filter.' : 'There are no work queues. A queue appears here when its first item is put.';
      }
    };
  }
};

function state(item) {
  if (item.consumer) return el('span', { class: 'accent' }, label(item.consumer));
  if (item.deliveries === undefined) return item.isDelayed ? 'delayed' : 'waiting';
  if (item.deliveries === 0) return item.isDelayed ? 'postponed until ' + when(item.due) : 'waiting';
  const retry = (item.isDelayed ? 'retry at ' + when(item.due) : 'retry is due') + ', after ' + count(item.deliveries, 'delivery', 'deliveries');
  return retry;
}

// An error has a line of its own below its item. Unlike the names in other texts, its words are never cut.
const error = (field, title) => ({ title, cell: item => el('span', {}, item[field] ?? ''), class: 'error', still: true });

function detail(path) {
  const note = el('p');
  const columns = [
    { title: 'Item', cell: item => el('div', {}, label(item.id), item.key && el('div', {}, el('span', { class: 'quiet' }, 'key '), label(item.key))), class: 'mono' },
    { title: 'Priority', cell: item => item.priority, class: 'num' },
    { title: 'Age', cell: item => since(item.since), class: 'num' }
  ];
  const items = table([...columns, { title: 'State', cell: state }, error('lastError', 'Last error')], item => item.id);
  const dead = table([{ ...columns[0], cell: item => el('div', {}, columns[0].cell(item), item.consumer && el('div', { class: 'accent' }, 'held by ', label(item.consumer))) }, columns[2], error('reason', 'Reason')], item => item.id);
  items.className = 'failures items';
  dead.className = 'failures';
  const problems = el('div');
  const consumers = table([
    { title: 'Consumer', cell: each => label(each.name || '?') },
    { title: 'Session', cell: each => label(each.session, link('sessions', { id: each.session })), class: 'mono' },
    { title: 'Claims', cell: each => each.claims, class: 'num' }
  ], each => each.session);
  const watchers = el('p', { class: 'quiet' });
  const problem = el('p', { class: 'alarm' });
  const more = el('p', { class: 'quiet' });
  let first; // the first letter that can be retried
  let letters; // identifies the list; a letter that fails again has the same ID, but another age
  let retried; // the list at the last click, which is out of date after a success
  let isRetrying = false;
  let deadTotal;
  let result; // of the last click: a text, its place, and the list that it describes
  const outcome = el('p', { role: 'status' });
  // A result leaves with the list that it describes. Until the list has as many letters as remained, it names none.
  const showResult = () => {
    if (result && (result.remaining ?? deadTotal) === deadTotal) result.letters ??= letters;
    if (result?.letters !== undefined && result.letters !== letters) result = undefined;
    problem.textContent = outcome.textContent = '';
    if (result) result.place.textContent = result.letters === undefined ? result.meanwhile ?? result.text : result.text;
  };
  const allow = () => { retry.disabled = retryAll.disabled = isRetrying || first === undefined || letters === retried; };
  const change = async (click, action, values) => {
    if (click.detail > 1) return; // the second half of a double click
    isRetrying = true;
    retried = letters;
    result = undefined;
    showResult();
    allow();
    try {
      const { moved, remaining } = await post(action, values);
      const isPartial = action === 'retry-all' && remaining > 0;
      const done = count(moved, 'dead letter was', 'dead letters were') + ' put back';
      result = { place: isPartial ? problem : outcome, remaining, meanwhile: done + ' at ' + when(now()) + '.',
        text: done + ', and ' + count(remaining, 'remains', 'remain') + '.' + (isPartial ? ' A letter remains if a client holds it, or if it has failed in the meantime.' : '') };
    } catch (failure) {
      result = { place: problem, text: failure.message };
      retried = undefined;
    }
    isRetrying = false;
    showResult();
    allow();
  };
  const retry = el('button', { onclick: click => change(click, 'retry', { path, item: first }) }, 'Retry the first one');
  const retryAll = el('button', { onclick: click => change(click, 'retry-all', { path }) }, 'Retry all dead letters');
  const given = el('div', {}, el('h2', {}, 'Dead letters'),
    el('p', {}, ...!me().writable ? [(me().user ? '' : 'Log in to see the keys and the reasons. ') + 'To put them back from here, set pinfold.console=write.'] : me().user ? [retry, ' ', retryAll] : ['Log in to see the keys and the reasons, and to put them back.']), more, dead);
  panel(path, 'path', problems, consumers, watchers, outcome, problem, given, el('h2', {}, 'Items'), note, items);
  const showRow = row => {
    problems.replaceChildren(...(row?.problems ?? []).map(({ text }) => el('p', { class: 'alarm' }, text)));
    consumers.update(row?.consumers ?? []);
    consumers.hidden = !row?.consumers.length;
  };
  const showItems = data => {
    note.className = data.error ? 'alarm' : 'quiet';
    note.textContent = data.error ?? (!data.isQueue ? 'This znode is not a work queue in the format of Pinfold.' : data.isPaused ? 'The queue is paused: consumers receive no items until it is resumed. ' : data.total ? '' : 'The queue is empty.')
      + (data.items.length < data.total ? (data.items.length ? 'The first ' + data.items.length + ' that you may read, of ' : 'You may not read its ') + count(data.total, 'item', 'items') : '');
    items.hidden = given.hidden = watchers.hidden = !data.isQueue;
    items.update(data.items ?? []);
    dead.update(data.dead ?? []);
    deadTotal = data.deadTotal;
    letters = deadTotal + (data.dead ?? []).map(letter => letter.id + letter.since).join();
    showResult();
    if (!data.isQueue) return;
    watchers.replaceChildren(...data.watchers.length ? ['Consumers connected to this member: ', ...data.watchers.flatMap((each, i) => [i ? ', ' : '', label(each)])] : ['No consumer is connected to this member.']);
    items.hidden = !data.items.length;
    first = (data.dead.find(letter => !letter.consumer) ?? data.dead[0])?.id;
    more.textContent = data.dead.length < data.deadTotal ? 'Showing ' + data.dead.length + ' of ' + count(data.deadTotal, 'dead letter', 'dead letters') : '';
    given.hidden = !data.deadTotal;
    allow();
  };
  return { row: showRow, items: showItems };
}
