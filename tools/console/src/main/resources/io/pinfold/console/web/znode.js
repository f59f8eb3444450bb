// The panel of one znode: its value, its editor and its metadata.
import { get, link, panel, post, session as me } from './page.js';
import { count, el } from './dom.js';
import { lineEnds } from './lines.js';
import { remove } from './deletion.js';

const MAX_EDITED_BYTES = 1 << 16; // the server shows no more of a value
const GONE = 'The znode is gone: it was deleted, or you may no longer read it.';

const hex = text => [...new TextEncoder().encode(text)].map(byte => byte.toString(16).padStart(2, '0')).join(' ');
// Indents JSON and changes nothing else. Parsed values would lose digits, repeated keys and the order of keys.
function formatted(text) {
  if (!/^\s*[[{]/.test(text)) return undefined;
  try {
    JSON.parse(text);
  } catch {
    return undefined;
  }
  let depth = 0;
  const line = () => '\n' + '  '.repeat(Math.min(depth, 40));
  return text.replace(/"(?:[^"\\]|\\[^])*"|\[\s*]|{\s*}|[[\]{},:]|\s+/g, token => {
    switch (token) {
      case '[': case '{': depth++; return token + line();
      case ']': case '}': depth--; return line() + token;
      case ',': return token + line();
      case ':': return ': ';
      default: return token[0] === '"' ? token : token.replace(/\s/g, '');
    }
  });
}

function preview(data) {
  if (data.error) return [el('p', { class: 'alarm' }, data.error)];
  if (data.text === undefined && data.hex === undefined) {
    return [el('p', { class: 'quiet' }, data.bytes ? count(data.bytes, 'byte', 'bytes') + '. Log in to see values.' : 'The znode has no value.')];
  }
  const text = data.text ?? data.hex;
  const json = data.text && formatted(data.text);
  const box = el('pre', { class: 'mono', tabindex: '0' }, json || text);
  const as = (title, content) => el('button', { onclick: () => { box.textContent = content; } }, title);
  return [data.meaning && el('p', {}, 'Rate limiter: ' + data.meaning), text ? box : el('p', { class: 'quiet' }, 'The value is empty.'),
    data.text && el('p', { class: 'bar' }, json && as('JSON', json), as('Text', data.text), as('Hex', hex(data.text))),
    !data.isWhole && el('p', { class: 'quiet' }, 'Only the beginning is shown.')].filter(Boolean);
}

function metadata(data) {
  const rows = {
    Version: data.version, Size: count(data.bytes, 'byte', 'bytes'), Created: data.created ? new Date(data.created).toLocaleString() : 'with the server', Modified: data.modified ? new Date(data.modified).toLocaleString() : '',
    ACL: data.acl.join(', '), Session: data.session && el('a', { href: link('sessions', { id: data.session }), class: 'mono' }, data.session),
    'Watched by': data.watchers.join(', ') + (data.hasMoreWatchers ? ' and others' : ''), czxid: data.czxid, mzxid: data.mzxid, pzxid: data.pzxid
  };
  return Object.entries(rows).filter(([, fact]) => fact !== '').flatMap(([title, fact]) => [el('dt', {}, title), el('dd', {}, fact instanceof Node ? fact : String(fact))]);
}

// Opens the panel, and returns the function that takes each answer about the znode.
export function detail(path, isClosable) {
  const facts = el('dl');
  const heading = el('h2', { hidden: true }, 'Znode');
  const value = el('div');
  const change = el('button', { onclick: edit }, 'Edit');
  const deletion = el('button', { class: 'danger', onclick: () => remove(path, tools).catch(failure => alert(failure.message)) }, 'Delete…');
  const tools = el('p', { class: 'bar' });
  let last; // the latest answer, which may be an error
  let reader; // the user for whom the znode was last shown
  let review; // while the value is edited, compares the edit with the latest answer
  panel(path, isClosable && 'node', value, tools, heading, facts);

  const draw = () => {
    if (review) review();
    else value.replaceChildren(...preview(last));
    facts.replaceChildren(...last.error ? [] : metadata(last));
    heading.hidden = Boolean(last.error);
    // Only text that is shown as a whole can be edited.
    const obstacle = last.text === undefined ? 'The value is not text.' : last.isWhole ? '' : 'The value is too long to edit here.';
    change.disabled = Boolean(review) || obstacle !== '';
    change.title = obstacle;
    offer(deletion, last.mayDelete);
    offer(change, last.mayEdit);
  };
  const offer = (button, isPossible) => {
    if (!isPossible || !me().writable) button.remove();
    else if (!button.isConnected) tools.prepend(button);
  };
  const receive = data => {
    if (!data.error) reader = me().user;
    last = data.isMissing && reader !== undefined ? { error: reader === me().user ? GONE : 'Log in again to see this znode.', isMissing: true } : data;
    draw();
  };

  // The text, its version and its znode are those that were shown together.
  function edit() {
    const { text, version, mzxid } = last;
    const lines = lineEnds(text);
    const box = el('textarea', { class: 'mono', 'aria-label': 'Value', oninput: () => lines.change(box.value) });
    box.value = text;
    const mine = el('h2', {}, 'Your text');
    const present = el('pre', { class: 'mono', tabindex: '0' });
    const other = el('div', {}, el('h2', {}, 'Current value'), present);
    const versions = el('div', { class: 'versions' }, el('div', {}, mine, box));
    const warning = el('p', { class: 'alarm' });
    let sent; // the text of the last save
    let isUnknown = false; // whether a save may have been applied
    let refusal = ''; // why the last save has failed
    const done = () => {
      review = undefined;
      draw();
    };
    const isChanged = () => !last.error && last.mzxid !== mzxid;
    const isSaved = () => isChanged() && last.isWhole && last.text === sent && sent === lines.text();
    const problem = () => {
      if (last.isMissing) return last.error + (last.error === GONE ? ' Your text cannot be saved.' : ' Your text is not saved yet.');
      if (!isChanged()) return refusal || last.error || '';
      return (isUnknown ? 'The value was changed, and it is unknown whether your earlier save was applied.'
        : 'The value was changed in the meantime, so ' + (refusal ? 'nothing was saved.' : 'yours cannot be saved.')) + ' Copy your text, cancel, and edit the new value.';
    };
    review = () => {
      const current = isChanged() && !value.inert ? last.text ?? last.hex : undefined; // the change may be the save that is under way
      mine.hidden = current === undefined;
      if (present.textContent !== current) present.textContent = current ?? '';
      if (current === undefined) other.remove();
      else if (!other.isConnected) versions.append(other);
      if (value.inert) return;
      if (isSaved()) done();
      else warning.textContent = problem();
    };
    const save = async () => {
      lines.change(box.value);
      if (lines.text() === text && !isUnknown) return done();
      if (new Blob([lines.text()]).size > MAX_EDITED_BYTES) {
        refusal = 'Nothing was saved, because the editor takes at most 64 KiB. Use pinfold set for a larger value.';
        return draw();
      }
      value.inert = true; // what somebody types meanwhile would be neither saved nor kept
      sent = lines.text();
      const failure = await post('set', { path, version, mzxid, value: sent }).then(() => undefined, error => error);
      isUnknown ||= Boolean(failure?.isUnknown);
      refusal = failure?.message ?? '';
      const before = last;
      const latest = await get('znode?' + new URLSearchParams({ path })).catch(error => error.isMissing && error);
      value.inert = false;
      if (!failure) review = undefined;
      receive(latest && last === before ? latest : last); // an update of the page may be newer than this answer
      box.focus();
    };
    value.replaceChildren(versions, warning, el('p', { class: 'bar' }, el('button', { onclick: save }, 'Save'), el('button', { onclick: done }, 'Cancel')));
    draw();
    box.focus();
  }

  return receive;
}
