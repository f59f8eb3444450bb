// The past on the overview: a small line for each measure, and below the lines what changed, all on one time axis.
import { link } from './page.js';
import { count, el, today, when } from './dom.js';

const MOST_OPEN = 6; // events; the others unfold
const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
// The parts of each span that a chart may show: the length, the distance between ticks, and the title.
const windows = {
  hour: [[5 * MINUTE, MINUTE, '5 min'], [15 * MINUTE, 5 * MINUTE, '15 min'], [30 * MINUTE, 10 * MINUTE, '30 min'], [HOUR, 15 * MINUTE, 'hour']],
  day: [[3 * HOUR, HOUR, '3 hours'], [6 * HOUR, 2 * HOUR, '6 hours'], [12 * HOUR, 3 * HOUR, '12 hours'], [DAY, 6 * HOUR, 'day']],
  week: [[2 * DAY, DAY, '2 days'], [4 * DAY, DAY, '4 days'], [7 * DAY, DAY, 'week']]
};

const measures = [
  ['writes', 'Writes', '/s', 'Transactions of the whole ensemble'],
  ['reads', 'Reads', '/s', 'Requests other than writes that this member answers'],
  ['latency', 'Write latency', 'ms', 'The 99th percentile on this member'],
  ['sessions', 'Sessions', '', 'Of the whole ensemble'],
  ['waiters', 'Waiters', '', 'For all locks and semaphores'],
  ['items', 'Queued items', '', 'In all queues'],
  ['data', 'Data limit', '%', 'The share of the data limit that is in use; at the limit, writes that grow the data are rejected'],
  ['heap', 'Heap', '%', 'The share of the maximum heap of this member that is in use, including garbage'],
  ['disk', 'Free disk', 'GB', 'On the volume of the data directory of this member']
];
const lanes = [['alarms', 'Alarms'], ['leader', 'Leader'], ['members', 'Members'], ['configuration', 'Configuration']];
const tones = { 'alarm-raised': 'critical', 'alarm-cleared': 'planned', 'failure': 'critical', 'no-leader': 'critical', 'member-down': 'critical', 'hand-over': 'planned', 'member-up': 'planned', 'membership': 'planned', 'settings': 'planned' };

const number = value => value.toLocaleString('en', { maximumFractionDigits: value < 10 ? 1 : 0 });
const withUnit = (value, unit) => number(value) + (unit === '/s' || !unit ? unit : ' ' + unit);
const scaled = (key, value) => key === 'disk' && value !== null ? value / 1024 : value;

function svg(tag, attributes, ...children) {
  const element = document.createElementNS('http://www.w3.org/2000/svg', tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...children);
  return element;
}

// Puts an element on the time axis; both ends are fractions of it.
function at(element, from, to) {
  element.style.left = from * 100 + '%';
  if (to !== undefined) element.style.width = (to - from) * 100 + '%';
  return element;
}

// The stretches of a series in which a key stays the same. Those without data are left out: a gap is no zero.
function runs(values, key) {
  const found = [];
  values.forEach((value, i) => {
    if (value === null) return;
    const last = found.at(-1);
    if (last?.to === i && last.key === key(value)) last.to++;
    else found.push({ from: i, to: i + 1, key: key(value) });
  });
  return found;
}

function line(values, peak, events) {
  const y = value => (100 - 100 * value / (peak || 1)).toFixed(1);
  const parts = runs(values, () => true).map(({ from, to }) =>
    ({ from, to, path: from + ',' + y(values[from]) + values.slice(from, to).map((value, i) => ' ' + (from + i + 0.5) + ',' + y(value)).join('') + ' ' + to + ',' + y(values[to - 1]) }));
  return svg('svg', { viewBox: '0 0 ' + values.length + ' 100', preserveAspectRatio: 'none', 'aria-hidden': true },
    svg('path', { class: 'area', d: parts.map(({ from, to, path }) => 'M' + from + ',100 ' + path + ' ' + to + ',100Z').join('') }),
    svg('path', { class: 'failures', d: events.map(fraction => 'M' + (fraction * values.length).toFixed(1) + ',-60V110').join('') }),
    svg('path', { class: 'line', d: parts.map(({ path }) => 'M' + path).join('') }));
}

// Keeps the shortest window that has all the data, so that the first minutes of a server fill the chart.
function crop(data) {
  const all = data.series.writes.length;
  const first = Math.min(all, ...Object.values(data.series).map(values => values.findIndex(value => value !== null)).filter(i => i >= 0),
    ...data.events.map(event => Math.floor((event.at - data.from) / data.step)));
  const [length, tick, title] = windows[data.span].find(([length]) => length / data.step >= all - first) ?? windows[data.span].at(-1);
  const skipped = all - length / data.step;
  const series = Object.entries(data.series).map(([key, values]) => [key, values.slice(skipped).map(value => scaled(key, value))]);
  return { ...data, from: data.from + skipped * data.step, series: Object.fromEntries(series), tick, title };
}

// Round times of the reader's clock.
function ticks({ span, from, tick }, length) {
  const clock = date => date.toLocaleTimeString(undefined, { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });
  const found = [];
  const step = Math.min(tick, HOUR / 4);
  for (let time = Math.ceil(from / step) * step; time < from + length; time += step) {
    const date = new Date(time);
    const fraction = (time - from) / length;
    const isRound = !((date.getHours() * HOUR + date.getMinutes() * MINUTE) % tick);
    if (isRound && fraction > 0.04 && fraction < 0.91) found.push(at(el('span', { class: fraction > 0.84 && 'wide' }, span === 'week' ? date.toLocaleDateString('en', { weekday: 'short' }) : clock(date)), fraction));
  }
  return [...found, el('span', { class: 'now' }, 'now')];
}

function bands(lane, series) {
  const band = (values, text, tone) => runs(values, value => value).map(({ from, to, key }) =>
    at(el('span', { class: 'band ' + tone(key), title: text(key) }, el('span', {}, text(key))), from / values.length, to / values.length));
  if (lane === 'alarms') return band(series.alarms, raised => raised ? count(raised, 'alarm', 'alarms') : 'no alarms', raised => raised ? 'critical leaderless' : 'leaderless');
  if (lane === 'leader') return band(series.leader, id => id ? 'member ' + id : 'no leader', id => id ? 'leader' : 'critical leaderless');
  return lane === 'members' ? band(series.unreachable, down => down ? down + ' down' : 'all up', down => down ? 'critical' : '') : [];
}

// One span of time, with a cell for each row. The pointer shows the values of one moment in all of them.
function column(name, ...titles) {
  const moment = el('span', { class: 'moment' });
  const head = el('div', { class: 'spans ' + name }, ...titles, moment);
  const axis = el('div', { class: 'axis ' + name });
  const cell = (kind, key) => el('div', { class: kind + ' ' + name, 'data-row': key, onpointermove: follow, onpointerdown: follow, onpointerleave: () => point() });
  const charts = measures.map(([key]) => cell('chart', key));
  const strips = lanes.map(([key]) => cell('strip', key));
  let data;
  let pointed;

  function follow(event) {
    const { left, width } = event.currentTarget.getBoundingClientRect();
    point(Math.min(0.9999, Math.max(0, (event.clientX - left) / width)));
  }

  function point(fraction) {
    pointed = fraction;
    if (!data) return;
    const i = Math.floor(fraction * data.series.writes.length);
    moment.textContent = fraction === undefined ? '' : when(data.from + i * data.step);
    measures.forEach(([key, , unit], row) => {
      const known = data.series[key].filter(value => value !== null);
      const value = data.series[key][i];
      charts[row].querySelector('.peak').textContent = fraction !== undefined ? value === null ? 'no data' : withUnit(value, unit)
        : !known.length ? 'no data' : key === 'disk' ? 'low ' + withUnit(Math.min(...known), unit) : 'peak ' + withUnit(Math.max(...known), unit);
    });
    for (const each of [...charts, ...strips]) {
      each.classList.toggle('pointed', fraction !== undefined);
      each.style.setProperty('--at', (fraction ?? 0) * 100 + '%');
    }
  }

  function update(news) {
    data = news;
    const length = data.step * data.series.writes.length;
    const fraction = event => Math.min(1, (event.at - data.from) / length);
    const failures = data.events.filter(event => event.lane === 'leader' && tones[event.kind] === 'critical').map(fraction);
    axis.replaceChildren(...ticks(data, length));
    measures.forEach(([key, , unit], row) => charts[row].replaceChildren(line(data.series[key], Math.max(unit === '%' ? 100 : 0, ...data.series[key]), failures), el('span', { class: 'peak' })));
    lanes.forEach(([lane], row) => strips[row].replaceChildren(...bands(lane, data.series), ...data.events.filter(event => event.lane === lane)
      .map(event => at(el('span', { class: 'mark ' + (tones[event.kind] ?? ''), title: when(event.at) + ' ' + event.text }), fraction(event)))));
    point(pointed);
  }
  return { head, axis, charts, strips, update };
}

const entry = event => el('li', {}, el('span', { class: 'quiet' }, when(event.at)), el('span', { class: 'mark ' + (tones[event.kind] ?? '') }), el('p', {}, event.text));

export function past() {
  const choice = span => el('a', { href: link('overview', { span }), 'data-span': span }, el('span', { class: 'last' }, 'Last '), span);
  const short = column('short', choice('hour'), choice('day'), choice('week'));
  const long = column('long', choice('hour'), choice('day'), choice('week'));
  const values = measures.map(() => el('span', { class: 'value' }));
  const grid = el('div', { class: 'past' }, el('div', { class: 'spans corner' }, 'Now'), short.head, long.head,
    ...measures.flatMap(([key, title, , meaning], row) => [el('div', { class: 'measure', title: meaning, 'data-measure': key }, el('span', {}, title), values[row]), short.charts[row], long.charts[row]]),
    ...lanes.flatMap(([, title], row) => [el('div', { class: 'lane' }, title), short.strips[row], long.strips[row]]),
    el('div'), short.axis, long.axis);
  const heading = el('h2');
  const first = el('ul', { class: 'events' });
  const others = el('ul', { class: 'events' });
  const more = el('summary');
  const folded = el('details', { hidden: true }, more, others);
  let listed;

  function list({ span, events, omitted }) {
    heading.textContent = (events.length ? 'What changed' : 'Nothing changed') + ' in the last ' + span + ', as seen by this member';
    const text = today() + JSON.stringify(events);
    if (listed === text) return;
    listed = text;
    first.replaceChildren(...events.slice(0, MOST_OPEN).map(entry));
    others.replaceChildren(...events.slice(MOST_OPEN).map(entry));
    folded.hidden = events.length <= MOST_OPEN;
    more.textContent = count(events.length - MOST_OPEN, 'earlier change', 'earlier changes') + (omitted ? '; ' + omitted + ' others are not shown' : '');
  }

  return {
    element: el('div', { class: 'card' }, grid, heading, first, folded),
    choose: span => { grid.dataset.span = ['day', 'week'].includes(span) ? span : 'hour'; },
    present: now => measures.forEach(([key, , unit], row) => values[row].replaceChildren(...typeof now[key] === 'number'
      ? [number(scaled(key, now[key])), el('small', {}, unit)]
      : [el('small', { class: 'none' }, key === 'latency' && typeof now.reads === 'number' ? 'no writes' : 'unknown')])),
    update(data) {
      const shown = crop(data);
      grid.querySelectorAll('a[data-span=' + data.span + ']').forEach(each => { each.firstChild.nextSibling.textContent = shown.title; });
      if (data.span === 'hour') return short.update(shown);
      long.update(shown);
      list(data);
    }
  };
}
