// The first page: one sentence of health, what needs an operator, the members, and then the past.
import { link } from './page.js';
import { count, el, label, prose, today, when } from './dom.js';
import { past } from './past.js';

const MOST_OPEN = 5; // alarms; the others unfold

const pages = { 'deadlock': 'locks', 'holder-silent': 'locks', 'long-wait': 'locks', 'queue-backlog': 'queues', 'dead-letters': 'queues' };
const isPath = alarm => alarm.subject.startsWith('/');
const address = alarm => isPath(alarm) ? link(pages[alarm.name] ?? 'tree', { path: alarm.subject }) : link(pages[alarm.name] ?? 'ensemble');
const title = alarm => alarm.name[0].toUpperCase() + alarm.name.slice(1).replaceAll('-', ' ');
const reason = alarm => title(alarm) + (!alarm.subject ? '' : isPath(alarm) ? ' at ' + alarm.subject : ' (' + alarm.subject + ')');

// A word for the state, and its reason.
function health({ state, unchecked, members }, [worst, ...others]) {
  if (worst) {
    const word = { critical: 'Critical', degraded: 'Degraded', pending: 'Not healthy' }[state];
    const causes = [worst, ...others].filter(alarm => alarm.isPending === worst.isPending && (state !== 'critical' || alarm.severity === 'critical'));
    return [word + ' since ' + when(Math.min(...causes.map(alarm => Date.parse(alarm.since)))),
      reason(worst) + (others.length ? ', and ' + count(others.length, 'other condition', 'other conditions') : '') + (worst.isPending ? '; no alarm yet.' : '.')];
  }
  if (state === 'pending') return ['Not healthy', 'Member ' + members.find(member => !member.isUp).id + ' cannot be reached; no alarm yet.'];
  if (state === 'unknown') return ['Health unknown', unchecked[0] ?? 'This member does not know the latest changes.'];
  return ['Healthy', (members.length > 1 ? 'All ' + members.length + ' members are up' : 'The server is up') + ', and there are no alarms.'];
}

const entry = alarm => el('li', { class: alarm.isPending ? 'pending' : alarm.severity === 'critical' ? 'critical' : 'degraded' },
  el('div', {}, el('a', { class: 'title', href: address(alarm), title: alarm.name }, title(alarm)),
    el('span', { class: 'quiet' }, 'since ' + when(Date.parse(alarm.since)), alarm.isPending && ', no alarm yet')),
  el('div', {}, isPath(alarm) && el('div', { class: 'subject' }, label(alarm.subject, address(alarm))),
    el('p', {}, alarm.cause), el('p', { class: 'step' }, el('span', { class: 'quiet' }, 'Next step '), alarm.nextStep)));

const chip = member => el('a', { href: link('ensemble'), class: !member.isUp || member.hasAlarm ? 'critical' : member.role === 'leader' ? 'leader' : '' },
  el('b', {}, 'Member ' + member.id), ' ', member.role + (member.isOwn ? ', this one' : ''));

// Fills an element only if its data or the day are new, so that focus and selection stay.
function fill(element, data, content) {
  const text = today() + JSON.stringify(data);
  if (element.shown === text) return;
  element.shown = text;
  element.replaceChildren(...content().filter(Boolean));
}

const criticalFirst = alarms => [...alarms].sort((a, b) => (b.severity === 'critical') - (a.severity === 'critical'));
const longSpan = ({ span }) => span === 'week' ? 'week' : 'day';

export default {
  name: 'overview',
  title: 'Overview',
  queries: parameters => ['overview', 'history?span=hour', 'history?span=' + longSpan(parameters)],

  open(section) {
    const sentence = el('h1', { role: 'status' });
    const members = el('div', { class: 'members' });
    const top = el('div', { class: 'health unknown' }, sentence, members);
    const first = el('ul', { class: 'alarms' });
    const others = el('ul', { class: 'alarms' });
    const more = el('summary');
    const folded = el('details', { hidden: true }, more, others);
    const doubts = el('div', { class: 'doubts' });
    const history = past();
    section.className = 'overview';
    section.append(el('div', { class: 'card' }, top, first, folded, doubts), history.element);
    return {
      choose: parameters => history.choose(parameters.span ?? 'hour'),
      update(view, data) {
        if (view === 'history') return data.error || history.update(data);
        const now = data.error ? { state: 'unknown', alarms: [], pending: [], unchecked: [data.error], members: [], now: {} } : data;
        const all = [...criticalFirst(now.alarms), ...criticalFirst(now.pending).map(alarm => ({ ...alarm, isPending: true }))];
        const [word, why] = health(now, all);
        top.className = 'health ' + now.state;
        fill(sentence, [word, why], () => [el('b', {}, word), ' ', el(all.length ? 'a' : 'span', { href: all.length > 0 && address(all[0]) }, ...prose(why))]);
        const marked = now.members.map(member => ({ ...member, hasAlarm: now.alarms.some(alarm => alarm.subject === 'member ' + member.id) }));
        fill(members, marked, () => marked.map(chip));
        fill(first, all.slice(0, MOST_OPEN), () => all.slice(0, MOST_OPEN).map(entry));
        fill(others, all.slice(MOST_OPEN), () => all.slice(MOST_OPEN).map(entry));
        folded.hidden = all.length <= MOST_OPEN;
        more.textContent = all.length - MOST_OPEN + ' more';
        const texts = [...now.unchecked.filter(text => text !== why), now.unsaved].filter(Boolean);
        fill(doubts, texts, () => texts.map(text => el('p', {}, text)));
        history.present(now.now);
      }
    };
  }
};
