// Deletes a subtree, after it has offered a backup of it.
import { amend, get, isEditing, keep, post } from './page.js';
import { announce, confirmed, count, el, now } from './dom.js';

const MAX_NAMED = 8;

// A browser would give a second file of the same name another one, and the command would then restore the first.
const fileName = (path, state) => ['deleted', ...path.slice(0, 100).match(/[\w-]+/g) ?? [],
  new Date(now()).toISOString().replace(/[-:]|\.\d+/g, ''), state.slice(0, 8)].join('-') + '.backup';

const command = (file, { host, port, needsTls, needsLogin }, { who }) => 'pinfold restore ' + file
  + ' --connect ' + (port ? (host || location.hostname) + ':' + port : 'HOST:PORT')
  + (needsTls ? ' --tls-trust FILE' : '') + (needsLogin || who !== 'anyone' ? ' --auth-file FILE' : '');

const restorers = {
  'viewer': 'Restoring them needs your login, or that of another user whom the ACL of PATH permits to recreate its children.',
  'other-user': 'You cannot restore them. That needs the super user, or a user whom the ACL of PATH permits to recreate its children.',
  'super-user': 'Only the super user can restore them, because the ACL of PATH permits nobody to recreate its children.'
};
const restorer = ({ who, path }) => who !== 'anyone' && el('p', { class: who !== 'viewer' && 'alarm' }, restorers[who].replace('PATH', () => path));

// The subtree as it is now: its state, the link to its backup, and what the dialog says about it.
async function copyOf(path) {
  const { znodes, state, backup, incompleteAcls, connection, restorer: access } = await get('export?' + new URLSearchParams({ path }));
  const ephemerals = znodes.filter(each => each.session).length;
  const file = fileName(path, state);
  const bytes = Uint8Array.from(atob(backup), letter => letter.charCodeAt(0));
  const download = ephemerals < znodes.length
    && el('a', { class: 'accent', href: URL.createObjectURL(new Blob([bytes], { type: 'application/octet-stream' })), download: file }, 'Download the copy');
  const advice = () => download && el('div', {},
    el('p', {}, 'To bring them back, run ', el('code', { class: 'mono' }, command(file, connection, access))), restorer(access));
  const question = el('div', {},
    el('p', {}, znodes.slice(0, MAX_NAMED).map(each => each.path).join(', ') + (znodes.length > MAX_NAMED ? ' …' : '')),
    ephemerals > 0 && el('p', { class: 'alarm' }, 'This deletes ' + count(ephemerals, 'ephemeral znode', 'ephemeral znodes') + ', which cannot be restored. '
      + 'An owner loses its lock, its leadership or its claim at once, but may keep acting as the holder, at the same time as the next holder. Stop its process first.'),
    download && el('p', {}, el('button', { type: 'button', onclick: () => download.click() }, 'Download them first')), advice(),
    incompleteAcls > 0 && el('p', { class: 'alarm' }, 'The ACL of ' + count(incompleteAcls, 'znode', 'znodes')
      + ' cannot be copied completely without the admin permission. Other digest users will have no access after a restore.'));
  const copy = { state, download, advice, question, all: count(znodes.length, 'znode', 'znodes') };
  if (download) download.addEventListener('click', () => { copy.isDownloaded = true; });
  return copy;
}

// Says what has become of a subtree. Until its copy is downloaded or dismissed, that stays on every page.
function report(copy, text) {
  copy.report?.remove();
  const content = [el('p', {}, text + ' ', copy.download), copy.advice()];
  if (!copy.download || copy.isDownloaded) {
    copy.report = announce(...content);
    return;
  }
  const kept = el('div', { class: 'outcome', role: 'status' }, ...content,
    el('p', {}, 'This page has the only copy. ', el('button', { onclick: () => kept.remove() }, 'Dismiss')));
  copy.download.onclick = () => setTimeout(() => copy.report === kept && report(copy, text));
  copy.report = kept;
  keep(kept);
}

// The copy is on the page before the deletion is sent, so that it stays if the response is lost.
export async function remove(path, tools) {
  let copy = await copyOf(path);
  if (!tools.isConnected) return;
  const title = el('span', {}, 'Delete ' + copy.all + '?');

  // Shows the new state if that is why the deletion was refused. The copy of an attempt that may have succeeded stays.
  const review = async failure => {
    copy.mayBeDeleted ||= failure.isUnknown;
    if (copy.mayBeDeleted) report(copy, path + ' may have been deleted.');
    else copy.report.remove();
    if (failure.isUnknown) throw failure;
    const latest = await copyOf(path).catch(() => copy);
    if (latest.state === copy.state || !copy.question.isConnected) throw failure;
    copy.question.replaceWith(latest.question);
    title.textContent = 'Delete ' + latest.all + '?';
    copy = latest;
    throw new Error(failure.message + '. The dialog now shows the new state' + (copy.download ? ', with a new copy.' : '.'));
  };

  confirmed(title, copy.question, 'Delete', async () => {
    report(copy, 'Deleting ' + path + ' …');
    try {
      await post('delete', { path, state: copy.state }); // refused if anything is not as in the copy
    } catch (failure) {
      await review(failure);
    }
    if (tools.isConnected && !isEditing()) amend('tree', { path: path.slice(0, path.lastIndexOf('/')) });
    report(copy, 'Deleted ' + copy.all + ' at ' + path + '.');
  }, path);
}
