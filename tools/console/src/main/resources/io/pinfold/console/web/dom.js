// Builds what is shown. Text from users becomes text nodes, never markup.
export function el(tag, properties = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(properties)) {
    if (name.startsWith('on')) element.addEventListener(name.slice(2), value);
    else if (value !== undefined && value !== null && value !== false) element.setAttribute(name, value === true ? '' : value);
  }
  const isProse = ['p', 'dd', 'h1', 'b'].includes(tag);
  element.append(...children.filter(child => child !== undefined && child !== null && child !== false)
    .flatMap(child => isProse && typeof child === 'string' ? prose(child) : child));
  return element;
}

const TAIL = 8; // characters of a name that always show

const POD = /^([^\s./:]+)(-[a-z\d]{1,5})([\s./:].*)$/; // only the end of their host names tells two Kubernetes pods apart

// The parts of a long name. Those at even positions may be cut.
function pieces(text) {
  const ends = (whole, tail) => [[...whole].slice(0, -tail).join(''), [...whole].slice(-tail).join('')];
  const [, group, pod, rest] = POD.exec(text) ?? [];
  return !pod ? ends(text, TAIL) : [group, pod, ...rest.length > TAIL ? ends(rest, 2) : [rest]];
}

// A name or a path, which never breaks. Where it does not fit, it is cut in the middle and gets a button that copies it.
export function label(text, href, punctuation) {
  const isLong = [...text].length > TAIL + 4;
  const copy = event => {
    const button = event.currentTarget;
    event.preventDefault();
    navigator.clipboard.writeText(text).then(() => button.classList.add('copied'), () => prompt('Copy this:', text));
  };
  return el('span', { class: 'name' },
    el(href ? 'a' : 'span', { class: isLong && 'ends', href, title: isLong && text },
      ...isLong ? pieces(text).map((piece, i) => el('span', { class: i % 2 === 0 && 'front' }, piece)) : [text]),
    isLong && el('button', { class: 'copy', type: 'button', title: 'Copy', 'aria-label': 'Copy ' + text, onclick: copy }), punctuation);
}
setInterval(() => {
  const text = new Range(); // scrollWidth is rounded, but a fraction of a pixel is enough for a cut
  const names = [...document.querySelectorAll('.ends')].map(ends => [ends.parentElement, [...ends.querySelectorAll('.front')].some(front => {
    text.selectNodeContents(front);
    return text.getBoundingClientRect().width > front.getBoundingClientRect().width + 0.01;
  })]);
  for (const [name, isCut] of names) name.classList.toggle('cut', isCut);
}, 500);
// Browsers put a line break between the parts of a name.
addEventListener('copy', event => {
  const selection = getSelection();
  if (event.target.matches?.('input, textarea') || selection.isCollapsed) return;
  const range = selection.getRangeAt(0);
  const part = range.commonAncestorContainer;
  if (!(part.parentElement?.closest('p, dd, h1, td') || part.matches?.('p, dd, h1, td')) || !range.cloneContents().querySelector('.front')) return;
  event.clipboardData.setData('text/plain', range.toString());
  event.preventDefault();
});

// A text that breaks only at its spaces.
export const prose = text => text.split(/(\S*[-/]\S*|\S{20,})/).map((part, i) => {
  const name = part.replace(/[.,;:)?]+$/, '');
  return i % 2 ? label(name, undefined, part.slice(name.length)) : part;
});

const clock = { ahead: 0 };
export const setNow = now => { clock.ahead = now - Date.now(); };
export const now = () => Date.now() + clock.ahead;
// Durations go on until this time, or as long as time does.
export const setClock = end => { clock.end = end; };
const lasted = since => duration((clock.end ?? now()) - since);

export function duration(millis) {
  const seconds = Math.max(0, Math.floor(millis / 1000));
  if (seconds < 60) return seconds + ' s';
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return minutes + ' min ' + seconds % 60 + ' s';
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? hours + ' h ' + minutes % 60 + ' min' : Math.floor(hours / 24) + ' d ' + hours % 24 + ' h';
}

export const time = millis => new Date(millis).toLocaleTimeString(undefined, { hourCycle: 'h23' }) + '.' + String(millis % 1000).padStart(3, '0');

export const today = () => new Date(now()).toDateString();

// A time, with its date unless that is today. A caller that keeps the text must format it again after midnight.
export const when = millis => (new Date(millis).toDateString() === today() ? '' : new Date(millis).toLocaleDateString() + ' ') + time(millis).slice(0, 8);

export const exactly = millis => when(millis) + time(millis).slice(8);

export const count = (number, one, many) => number.toLocaleString('en') + ' ' + (number === 1 ? one : many);

// A duration that goes on by itself.
export function since(millis) {
  const element = el('span', { 'data-since': millis }, lasted(millis));
  return element;
}
setInterval(() => {
  for (const element of document.querySelectorAll('[data-since]')) {
    element.textContent = lasted(Number(element.dataset.since));
  }
}, 1000);

const shown = value => value instanceof Node ? value.dataset?.since ?? value.textContent + (value.querySelector('a') ?? value).getAttribute('href') : String(value ?? '');

// A table that keeps its rows, so that focus, selection and scroll position stay when new data arrive.
// A column is { title, cell(row), class }; only what differs from before is replaced, and lights up.
export function table(columns, key, open) {
  const body = el('tbody');
  const element = el('table', {}, el('thead', {}, el('tr', {}, ...columns.map(column => el('th', { scope: 'col', class: column.class }, column.title)))), body);
  const known = new Map();
  let isFirst = true;

  function fill(row, line) {
    columns.forEach((column, i) => {
      const value = column.cell(row);
      const cell = line.children[i];
      const text = shown(value);
      if (cell.shown === text) return;
      const isNew = cell.shown === undefined;
      cell.shown = text;
      cell.replaceChildren(...value instanceof Node ? [value] : prose(text));
      if (!isNew && !column.still) light(cell);
    });
  }

  element.update = (rows, selected) => {
    const gone = new Set(known.keys());
    let before = null;
    for (const row of rows) {
      const id = String(key(row));
      gone.delete(id);
      let line = known.get(id);
      if (!line) {
        line = el('tr', { class: open && 'open' }, ...columns.map(column => el('td', { class: column.class })));
        if (open) line.addEventListener('click', event => event.target.closest('a, button') || open(line.row));
        known.set(id, line);
        if (!isFirst) light(line);
      }
      line.row = row;
      fill(row, line);
      if (open) line.setAttribute('aria-selected', id === String(selected));
      const place = before ? before.nextSibling : body.firstChild;
      if (place !== line) body.insertBefore(line, place);
      before = line;
    }
    for (const id of gone) {
      known.get(id).remove();
      known.delete(id);
    }
    isFirst = false;
  };
  return element;
}

export function light(element) {
  element.classList.remove('lit');
  requestAnimationFrame(() => element.classList.add('lit'));
}

// Arrow keys move along the links of a list.
export function arrows(event, container) {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (!step || event.target.matches('input, textarea, select')) return;
  const links = [...container.querySelectorAll('tbody td:first-child a')];
  const next = links[links.indexOf(document.activeElement) + step];
  if (next) {
    event.preventDefault();
    next.focus();
  }
}

// Opens a dialog unless one is open, as after a double click.
export function modal(...content) {
  const dialog = el('dialog', { onclose: () => dialog.remove() }, ...content);
  if (!document.querySelector('dialog[open]')) document.body.appendChild(dialog).showModal();
  return dialog;
}

export const closeDialog = () => document.querySelector('dialog[open]')?.close();

// Shows the outcome of an action on whatever page is open by now, and leaves that page as it is.
export function announce(...content) {
  const outcome = el('div', { class: 'outcome', role: 'status' }, ...content);
  (document.querySelector('aside') ?? document.querySelector('section')).prepend(outcome);
  return outcome;
}

// Asks before something that cannot be undone; what is to be typed again, if anything, is the last argument.
export function confirmed(title, text, action, run, typed) {
  const problem = el('p', { class: 'alarm' });
  const again = typed && el('input', { autocomplete: 'off', oninput: () => { go.disabled = again.value !== typed; } });
  const go = el('button', { class: 'danger', type: 'submit', disabled: Boolean(typed) }, action);
  const form = el('form', { method: 'dialog', onsubmit: event => {
    event.preventDefault();
    if (form.inert) return;
    form.inert = true; // a second click would fail, because the first one has succeeded
    run().then(() => dialog.close(), failure => {
      problem.textContent = failure.message;
      if (!dialog.open) announce(el('p', { class: 'alarm' }, failure.message));
      form.inert = false;
    });
  } }, text instanceof Node ? text : el('p', {}, text), again && el('label', {}, 'Type ', el('b', {}, typed), ' to go on', again), problem,
  el('div', { class: 'end' }, el('button', { type: 'button', onclick: () => dialog.close() }, 'Cancel'), go));
  const dialog = modal(el('h1', {}, title), form);
}

const LARGE = 3; // seconds between two updates of a row, from which the row says so
const badge = (tone, text, title) => [' ', el('span', { class: 'badge ' + tone, title }, text)];

// The problems of a lock or a queue, each with its explanation as a tooltip, and how old its numbers may be.
export const badges = row => [...(row.problems ?? []).flatMap(({ name, text }) => badge(name === 'deadlock' ? 'critical' : 'degraded', name, text)),
  ...row.updateSeconds >= LARGE ? badge('', 'updated every ' + duration(row.updateSeconds * 1000), 'It has so many znodes that the member counts them less often.') : []];
