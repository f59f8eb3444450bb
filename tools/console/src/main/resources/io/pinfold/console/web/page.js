// What the pages share: the requests to the server, their addresses, and the panel beside their lists.
import { el } from './dom.js';

const main = document.querySelector('main');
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
export const post = (change, values) =>
  answer(fetch('api/' + change, { method: 'POST', headers: { 'X-Pinfold-Console': '1' }, body: new URLSearchParams(values) })).catch(failure => {
    if (failure.error && !failure.isLost) throw failure;
    throw Object.assign(new Error('The outcome is unknown, because the response was lost: ' + failure.message), { isUnknown: true });
  });

export const session = () => me;

// Whether somebody typed something that is not saved yet: then the page must not be loaded again.
export const isEditing = () => main.querySelector('textarea') !== null;

// Whether the page has something that would be lost with it, as the only copy of what was deleted, or a question.
export const isNeeded = () => document.querySelector('textarea, dialog[open], a[download]') !== null;

export const loadSession = async () => me = await get('me');

export const link = (page, parameters = {}) => {
  const chosen = Object.entries(parameters).filter(([, value]) => value !== undefined && value !== '');
  return '#/' + page + (chosen.length ? '?' + new URLSearchParams(chosen) : '');
};

// Changes the address and stays on the page. It adds an entry to the history only if asked to, so not while somebody types.
export function amend(page, parameters, isNewEntry) {
  history[isNewEntry ? 'pushState' : 'replaceState'](null, '', link(page, parameters));
  dispatchEvent(new Event('hashchange'));
}

// Makes a box show what the address says, as after Back. Setting the same text again would move the cursor.
export function follow(box, text = '') {
  if (box.value !== text) box.value = text;
}

// The panel beside a list, or above it on narrow screens.
export function panel(title, close, ...content) {
  let aside = main.querySelector('aside');
  if (!title) {
    aside?.remove();
    main.classList.remove('split');
    return;
  }
  if (!aside) {
    aside = el('aside');
    main.append(aside);
    main.classList.add('split');
  }
  aside.className = close ? '' : 'below';
  aside.replaceChildren(
    el('div', { class: 'head' }, el('h1', {}, title), close && el('a', { class: 'quiet', href: close, title: 'Close (Esc)' }, 'Close')),
    ...content.filter(Boolean));
}
