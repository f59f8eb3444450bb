// What the pages share: the requests to the server, their addresses, and the panel beside their lists.
import { el } from './dom.js';

const main = document.querySelector('main');
const copies = el('div'); // of deleted znodes; it moves along from panel to panel
let me = {};

async function answer(request) {
  const response = await request;
  const json = await response.json().catch(() => response.status === 413 ? { error: 'this is too long for the server' }
    : { error: 'the server gave no answer that can be read (' + response.status + ')', isLost: true });
  if (!response.ok || json.error) throw Object.assign(new Error(json.error), json);
  return json;
}

export const get = (view, signal) => answer(fetch('api/' + view, { signal }));

// A failure has isUnknown if the change may have been made.
export const post = (change, values, signal) =>
  answer(fetch('api/' + change, { method: 'POST', headers: { 'X-Pinfold-Console': '1' }, body: new URLSearchParams(values), signal })).catch(failure => {
    if (failure.error && !failure.isLost) throw failure;
    throw Object.assign(new Error('The outcome is unknown, because the response was lost: ' + failure.message), { isUnknown: true });
  });

export const session = () => me;

// Whether somebody typed something that is not saved yet: then the page must not be loaded again.
export const isEditing = () => main.querySelector('textarea') !== null;

// Whether the page has something that would be lost with it, such as the only copy of what was deleted.
export const isNeeded = () => document.querySelector('textarea, a[download]') !== null;

export const hasOnlyCopy = () => copies.hasChildNodes();

// Shows something on every page, until it is removed.
export function keep(element) {
  copies.append(element);
  updatePanel();
}

export const loadSession = async () => me = await get('me');

export const link = (page, parameters = {}) => {
  const chosen = Object.entries(parameters).filter(([, value]) => value !== undefined && value !== '');
  return '#/' + page + (chosen.length ? '?' + new URLSearchParams(chosen) : '');
};

// The name of the page in the address, and what is chosen on it.
export function address() {
  const [name, query] = location.hash.replace(/^#\/?/, '').split('?');
  return { name, parameters: Object.fromEntries(new URLSearchParams(query ?? '')) };
}

// Changes the address and stays on the page. It adds an entry to the history only if asked to, so not while somebody types.
export function amend(page, parameters, isNewEntry) {
  if (address().name !== page) return; // a timer or an answer is late, and another page is open
  if (isNewEntry) history.pushState(null, '', link(page, parameters));
  else history.replaceState(history.state, '', link(page, parameters));
  dispatchEvent(new Event('hashchange'));
}

// Makes a box show what the address says, as after Back. Setting the same text again would move the cursor.
export function follow(box, text = '') {
  if (box.value !== text) box.value = text;
}

// Puts the copies on top. Close leads to the present address without the parameter that opened the panel.
export function updatePanel() {
  const place = main.querySelector('aside') ?? main.querySelector('section');
  if (hasOnlyCopy() && copies.parentElement !== place) place.prepend(copies);
  const close = main.querySelector('a[data-closes]');
  const { name, parameters } = address();
  if (close) close.href = link(name, { ...parameters, [close.dataset.closes]: undefined });
}

// The panel beside a list, or above it on narrow screens. It can be closed if a parameter of the address has opened it.
export function panel(title, parameter, ...content) {
  let aside = main.querySelector('aside');
  if (!title) {
    aside?.remove();
    main.classList.remove('split');
    return updatePanel();
  }
  if (!aside) {
    aside = el('aside');
    main.append(aside);
    main.classList.add('split');
  }
  aside.className = parameter ? '' : 'below';
  aside.replaceChildren(
    el('div', { class: 'head' }, el('h1', {}, title), parameter && el('a', { class: 'quiet', 'data-closes': parameter, title: 'Close (Esc)' }, 'Close')),
    ...content.filter(Boolean));
  updatePanel();
}
