import { amend, follow, link, session as me } from './page.js';
import { arrows, count, el, label, since, table, when } from './dom.js';

const name = 'jobs';
const quiet = text => el('span', { class: 'quiet' }, text);
const by = ({ at, owner }) => [when(at), ' ', quiet('on'), ' ', label(owner || '?')];

const recorded = ({ last }) => !last ? quiet('none')
  : el('div', {}, last.periodStart !== undefined && el('div', {}, quiet('period start'), ' ', when(last.periodStart)),
    last.at ? el('div', {}, quiet('recorded at'), ' ', ...by(last)) : el('div', {}, quiet('restored record of a run on'), ' ', label(last.owner || '?')));

const failure = ({ failure }) => !failure ? '' : !failure.at ? el('span', { class: 'alarm' }, 'failed; not readable')
  : el('div', {}, el('div', { class: 'alarm' }, count(failure.count, 'failure', 'failures in a row')),
    el('div', {}, ...by(failure)), el('div', { class: 'quiet' }, failure.exception ? label(failure.exception) : !me().user && 'Log in to see the exception.'));

const runner = ({ runner }) => !runner ? '' : !runner.session ? quiet('not readable')
  : el('div', {}, label(runner.owner || runner.session, link('sessions', { id: runner.session })),
    el('div', { class: 'quiet' }, runner.hasFailed ? 'has failed, and still holds the lock' : runner.isRecorded && 'is recorded, and may have finished'));

export default {
  name,
  title: 'Jobs',
  queries: ({ filter = '' }) => ['jobs?' + new URLSearchParams({ filter })],

  open(section) {
    const sum = el('span', { class: 'sum' });
    const filter = el('input', { type: 'search', placeholder: 'Path', 'aria-label': 'Filter', oninput: () => amend(name, { filter: filter.value }) });
    const list = table([
      { title: 'Path', cell: row => label(row.path, link('tree', { path: row.path })) },
      { title: 'Last recorded run', cell: recorded },
      { title: 'Failure', cell: failure },
      { title: 'Running on', cell: runner },
      { title: 'Holds the lock for', cell: row => row.runner?.since ? since(row.runner.since) : '', class: 'num wide' }
    ], row => row.path);
    const empty = el('p', { class: 'empty' });
    const note = el('p', { class: 'quiet', hidden: true }, 'A run is recorded when it succeeds. An atMostOnce job is recorded when it starts, so its run may not have finished.');
    section.append(el('div', { class: 'bar' }, filter, sum), list, empty, note);
    section.addEventListener('keydown', event => arrows(event, section));
    return {
      choose: chosen => follow(filter, chosen.filter),
      update(view, { error, rows = [], total, complete }) {
        list.update(rows);
        list.hidden = note.hidden = !rows.length;
        sum.textContent = error ?? (rows.length < total ? rows.length + ' of ' : '') + count(total, 'job', 'jobs');
        empty.hidden = rows.length > 0;
        empty.textContent = rows.length || !complete ? '' : filter.value ? 'Nothing matches this filter.' : 'There are no jobs. A job appears here when it first runs.';
      }
    };
  }
};
