// Shows one page at a time, and keeps it up to date. The address after # says which page, and what is chosen on it.
import { el, setNow } from './dom.js';
import * as frame from './frame.js';
import { get, isEditing, isNeeded, link, loadSession, post, session } from './page.js';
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

function show() {
  const [name, query] = location.hash.replace(/^#\/?/, '').split('?');
  const page = pages.find(each => each.name === name) ?? pages[0];
  const parameters = Object.fromEntries(new URLSearchParams(query ?? ''));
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
  listen(page.queries(parameters));
}

function listen(queries) {
  const address = 'api/events?' + new URLSearchParams([['user', session().user], ...queries.map(query => ['q', query])]);
  if (stream?.address === address) return;
  stream?.close();
  stream = undefined;
  if (document.hidden || !queries.length) return;
  const opened = new EventSource(address);
  opened.address = address;
  frame.ask(queries);
  opened.onopen = () => frame.ask(queries); // also after an interruption
  opened.onerror = () => {
    frame.lose();
    if (opened.readyState !== EventSource.CLOSED) return; // the browser tries again itself, but not after an HTTP error
    checkLogin().then(() => get(queries[0])).catch(failure => frame.lose(failure.message));
    setTimeout(() => {
      if (stream !== opened) return;
      stream = undefined;
      listen(queries);
    }, PAUSE);
  };
  opened.addEventListener('viewer', () => {
    opened.close();
    frame.lose('the login of this page has ended');
    checkLogin();
  });
  opened.addEventListener('member', event => frame.hear(JSON.parse(event.data)));
  queries.forEach((query, i) => opened.addEventListener(String(i), event => {
    if (stream !== opened) return;
    const data = JSON.parse(event.data);
    frame.answer(i, data);
    current.update(query.split('?')[0], data);
  }));
  stream = opened;
}

// The login of this page may have ended, here or in another window.
async function checkLogin() {
  const user = session().user;
  const { user: now, ended } = await loadSession();
  if (now === user) return;
  if (!isNeeded()) return location.reload();
  header();
  state.textContent = (ended || (now ? 'somebody else logged in' : 'your login ended')) + '; what is not saved is still here · ';
}

// A page with something that is not saved goes on as it is.
async function loggedIn(dialog) {
  dialog.close();
  if (!isNeeded()) return location.reload();
  await loadSession();
  header();
  stream?.close();
  stream = undefined;
  show();
}

function login() {
  const { certificate, obstacle, passwords } = session();
  const problem = el('p', { class: 'alarm' }, obstacle && 'You cannot log in: ' + obstacle + '.');
  const user = el('input', { autocomplete: 'username', required: true });
  const password = el('input', { type: 'password', autocomplete: 'current-password' });
  const send = values => post('login', values).then(() => loggedIn(dialog), failure => { problem.textContent = failure.message; });
  const dialog = el('dialog', { onclose: () => dialog.remove() }, el('h1', {}, 'Log in'), el('form', { onsubmit: event => {
    event.preventDefault();
    send({ user: user.value, password: password.value });
  } }, el('p', { class: 'quiet' }, 'You see values, and everything that the access control lists let this user read.'),
  certificate && !obstacle && el('p', {}, el('button', { type: 'button', onclick: () => send({}) }, 'Log in as ' + certificate)),
  passwords && el('label', {}, 'User', user), passwords && el('label', {}, 'Password', password), problem,
  el('div', { class: 'end' }, el('button', { type: 'button', onclick: () => dialog.close() }, 'Cancel'), passwords && el('button', {}, 'Log in'))));
  document.body.append(dialog);
  dialog.showModal();
}

function header() {
  const me = session();
  state.textContent = me.ended ? me.ended + ' · ' : '';
  about.replaceChildren(state, 'member ' + me.member + ' · ', me.user
    ? el('button', { class: 'plain', onclick: () => post('logout', {}).then(() => location.reload()) }, 'Log out ' + me.user)
    : el('button', { class: 'plain', onclick: login }, 'Log in'));
}

addEventListener('hashchange', event => {
  const isOther = Boolean(event.oldURL); // not only another filter or other rows of the same page
  if (isOther && isEditing() && !confirm('Leave this znode? What you typed is not saved.')) history.replaceState(null, '', event.oldURL);
  else show();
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
addEventListener('beforeunload', event => isEditing() && event.preventDefault());
function begin() {
  loadSession().then(me => {
    setNow(me.now);
    frame.meet(me.member);
    header();
    show();
  }, failure => {
    frame.lose(failure.message);
    setTimeout(begin, PAUSE);
  });
}
begin();
