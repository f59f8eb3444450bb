// Shows one page at a time, and keeps it up to date. The address after # says which page, and what is chosen on it.
import { closeDialog, el, modal, setNow, today } from './dom.js';
import * as frame from './frame.js';
import { address, get, hasOnlyCopy, isEditing, isNeeded, link, loadSession, post, session, updatePanel } from './page.js';
import changes from './changes.js';
import ensemble from './ensemble.js';
import jobs from './jobs.js';
import locks from './locks.js';
import overview from './overview.js';
import queues from './queues.js';
import sessions from './sessions.js';
import tree from './tree.js';

const pages = [overview, locks, jobs, queues, sessions, ensemble, tree, changes];
const main = document.querySelector('main');
const about = document.querySelector('.about');
const state = el('span', { class: 'alarm', role: 'status' });
const PAUSE = 2_000; // before a member that refused is asked again
let current;
let stream;
let answers = []; // for each query of the page, its view and its last data
let isLoggingOut = false;
let position; // where the page was scrolled to, until its list is back

function show() {
  const { name, parameters } = address();
  const page = pages.find(each => each.name === name) ?? pages[0];
  if (current?.page !== page) {
    const section = el('section');
    main.replaceChildren(section);
    main.className = '';
    current = { page, section, ...page.open(section, parameters) };
    document.title = page.title + ' · Pinfold';
    for (const each of document.querySelectorAll('nav a')) {
      each.toggleAttribute('aria-current', each.hash === link(page.name));
      if (each.hasAttribute('aria-current')) each.scrollIntoView({ block: 'nearest', inline: 'center' });
    }
  }
  current.choose?.(parameters);
  updatePanel();
  listen(page.queries(parameters));
  restorePosition();
}

const scrolled = () => [document.scrollingElement, ...main.querySelectorAll('.scroll')];
function restorePosition() {
  if (!position || !answers[0]?.data) return;
  scrolled().forEach((element, i) => { element.scrollTop = position[i] ?? 0; });
  position = undefined;
}

function listen(queries) {
  const source = 'api/events?' + new URLSearchParams([['user', session().user], ...queries.map(query => ['q', query])]);
  if (stream?.source === source) return;
  stream?.close();
  stream = undefined;
  answers = queries.map(query => ({ view: query.split('?')[0] }));
  if (isLoggingOut) return forget();
  const needsLogin = session().loginRequired && !session().user;
  frame.demandLogin(needsLogin);
  if (needsLogin) return withhold('Log in to see this.');
  if (document.hidden || !queries.length) return;
  const opened = new EventSource(source);
  opened.source = source;
  const reopenSoon = () => setTimeout(() => stream === opened && reopen(), PAUSE);
  frame.ask(queries);
  opened.onopen = () => frame.ask(queries); // also after an interruption
  opened.onerror = () => {
    if (opened.readyState !== EventSource.CLOSED) return frame.lose(); // the browser tries again itself, but not after an HTTP error
    frame.ask(queries);
    checkLogin().then(() => get(queries[0])).catch(failure => frame.lose(failure.message));
    reopenSoon();
  };
  opened.addEventListener('viewer', () => {
    opened.close();
    frame.lose('the login of this page has ended');
    forget();
    checkLogin().catch(failure => frame.lose(failure.message));
    reopenSoon();
  });
  opened.addEventListener('member', event => frame.hear(JSON.parse(event.data)));
  queries.forEach((query, i) => opened.addEventListener(String(i), event => {
    if (stream !== opened) return;
    const data = JSON.parse(event.data);
    frame.answer(i, data);
    answers[i].data = data;
    current.update(answers[i].view, data);
    restorePosition();
  }));
  stream = opened;
}

function reopen() {
  stream?.close();
  stream = undefined;
  show();
}

const redraw = () => answers.forEach(({ view, data }) => data && current.update(view, data));

// Replaces all that the page shows with a reason. Typed text and the copy of a deletion stay.
function withhold(error) {
  answers.forEach(answer => { answer.data = { error }; });
  redraw();
}

function forget() {
  closeDialog();
  withhold('the login of this page has ended');
}

let day = today();
setInterval(() => {
  if (day === today()) return;
  day = today();
  redraw(); // the times of yesterday get their date
}, 1000);

// The login of this page may have ended, here or in another window.
async function checkLogin() {
  const user = session().user;
  const { user: now, ended } = await loadSession();
  if (now === user) return;
  if (!isNeeded()) return location.reload();
  forget();
  header();
  reopen();
  state.textContent = (ended || (now ? 'somebody else logged in' : 'your login ended')) + '; what is not saved is still here · ';
}

// A page with something that is not saved goes on as it is.
async function loggedIn(dialog) {
  dialog.close();
  tabs.postMessage('');
  if (!isNeeded()) return location.reload();
  await loadSession();
  header();
  reopen();
}

// A tab that is hidden, or waits for a login, has no stream that would tell it of the change.
const tabs = new BroadcastChannel('logout');
tabs.onmessage = () => checkLogin().catch(forget);

// The values leave the page at once. They stay away while the member is asked again, because it still accepts the login.
async function logout() {
  if (isLoggingOut) return;
  isLoggingOut = true;
  reopen();
  const hasFailed = () => post('logout', {}, AbortSignal.timeout(2 * PAUSE)).then(loadSession).then(() => false, () => true);
  while (await hasFailed()) {
    tabs.postMessage('');
    frame.failLogout(true);
    await new Promise(resume => setTimeout(resume, PAUSE));
  }
  tabs.postMessage('');
  if (!isNeeded()) return location.reload();
  isLoggingOut = false;
  frame.failLogout(false);
  header();
  reopen();
}

function login() {
  const { certificate, obstacle, passwords } = session();
  const problem = el('p', { class: 'alarm' }, obstacle && 'You cannot log in: ' + obstacle + '.');
  const user = el('input', { autocomplete: 'username', required: true });
  const password = el('input', { type: 'password', autocomplete: 'current-password' });
  const send = values => post('login', values).then(() => loggedIn(dialog), failure => { problem.textContent = failure.message; });
  const dialog = modal(el('h1', {}, 'Log in'), el('form', { onsubmit: event => {
    event.preventDefault();
    send({ user: user.value, password: password.value });
  } }, el('p', { class: 'quiet' }, 'You see values, and everything that the access control lists let this user read.'),
  certificate && !obstacle && el('p', {}, el('button', { type: 'button', onclick: () => send({}) }, 'Log in as ' + certificate)),
  passwords && el('label', {}, 'User', user), passwords && el('label', {}, 'Password', password), problem,
  el('div', { class: 'end' }, el('button', { type: 'button', onclick: () => dialog.close() }, 'Cancel'), passwords && el('button', {}, 'Log in'))));
}

function header() {
  const me = session();
  state.textContent = me.ended ? me.ended + ' · ' : '';
  about.replaceChildren(state, 'member ' + me.member + ' · ', me.user
    ? el('button', { class: 'plain', onclick: logout }, 'Log out ' + me.user)
    : el('button', { class: 'plain', onclick: login }, 'Log in'));
}

// Each entry of the history is numbered, so that the page can undo a step without overwriting an entry.
let entry = { number: history.state ?? 0, hash: location.hash };
const positions = []; // of the entries that were left
history.scrollRestoration = 'manual'; // the browser would scroll before the rows have arrived
history.replaceState(entry.number, '');
addEventListener('hashchange', event => {
  const isKnown = history.state !== null;
  const number = history.state ?? entry.number + (location.hash === entry.hash ? 0 : 1);
  history.replaceState(number, '');
  const isOther = event.oldURL && location.hash !== entry.hash; // not only another filter or other rows of the same page
  if (isOther && isEditing() && !confirm('Leave ' + main.querySelector('aside h1').textContent + '? What you typed is not saved.')) return history.go(entry.number - number);
  if (isOther) closeDialog(); // it is about what the page showed before
  if (number !== entry.number) {
    positions[entry.number] = scrolled().map(element => element.scrollTop);
    position = isKnown ? positions[number] : undefined;
  }
  entry = { number, hash: location.hash };
  show();
});
// A browser opens six connections to a server at most, so a page that nobody sees gives its own back.
addEventListener('visibilitychange', () => document.hidden ? (stream?.close(), stream = undefined) : show());
addEventListener('keydown', event => {
  if (event.key === 'Escape' && !isEditing() && !document.querySelector('dialog[open]')) main.querySelector('aside .head a')?.click();
  if (event.key === '/' && !event.target.matches('input, textarea')) {
    event.preventDefault();
    main.querySelector('input[type=search]')?.focus();
  }
});

document.querySelector('nav').append(...pages.map(page => el('a', { href: link(page.name) }, page.title)));
addEventListener('beforeunload', event => (isEditing() || hasOnlyCopy()) && event.preventDefault());
function begin() {
  loadSession().then(me => {
    setNow(me.now);
    frame.meet(me.member);
    header();
    show();
    if (me.loginRequired && !me.user) login();
  }, failure => {
    frame.lose(failure.message);
    setTimeout(begin, PAUSE);
  });
}
begin();
