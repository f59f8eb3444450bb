// Deletes a subtree, after it has offered a backup of it.
import { amend, get, isEditing, post } from './page.js';
import { announce, confirmed, count, el, now } from './dom.js';

const MAX_NAMED = 8;

// A browser would give a second file of the same name another one, and the command would then restore the first.
const fileName = (path, state) => ['deleted', ...path.slice(0, 100).match(/[\w-]+/g) ?? [],
  new Date(now()).toISOString().replace(/[-:]|\.\d+/g, ''), state.slice(0, 8)].join('-') + '.backup';

// The subtree as it is now: its state, the link to its backup, and what the dialog says about it.
async function copyOf(path) {
  const { znodes, state, backup, incompleteAcls } = await get('export?' + new URLSearchParams({ path }));
  const ephemerals = znodes.filter(each => each.session).length;
  const file = fileName(path, state);
  const bytes = Uint8Array.from(atob(backup), letter => letter.charCodeAt(0));
  const download = ephemerals < znodes.length
    && el('a', { class: 'accent', href: URL.createObjectURL(new Blob([bytes], { type: 'application/octet-stream' })), download: file }, 'Download the copy');
  const command = () => download && el('p', {}, 'To bring them back, run ', el('code', { class: 'mono' }, 'pinfold restore ' + file));
  const question = el('div', {},
    el('p', {}, znodes.slice(0, MAX_NAMED).map(each => each.path).join(', ') + (znodes.length > MAX_NAMED ? ' …' : '')),
    ephemerals > 0 && el('p', { class: 'alarm' }, 'This deletes ' + count(ephemerals, 'ephemeral znode', 'ephemeral znodes') + ', which cannot be restored. '
      + 'An owner loses its lock, its leadership or its claim at once, but may keep acting as the holder, at the same time as the next holder. Stop its process first.'),
    download && el('p', {}, el('button', { type: 'button', onclick: () => download.click() }, 'Download them first')), command(),
    incompleteAcls > 0 && el('p', { class: 'alarm' }, 'The ACL of ' + count(incompleteAcls, 'znode', 'znodes')
      + ' cannot be copied completely without the admin permission. Other digest users will have no access after a restore.'));
  return { state, download, command, question, all: count(znodes.length, 'znode', 'znodes') };
}

// The link to the backup goes into `tools` before the deletion, so that it stays if the response is lost.
export async function remove(path, tools) {
  let copy = await copyOf(path);
  if (!tools.isConnected) return;
  const title = el('span', {}, 'Delete ' + copy.all + '?');

  // Shows the new state if that is why the deletion was refused. The copy of an attempt that may have succeeded stays.
  const review = async failure => {
    copy.mayBeDeleted ||= failure.isUnknown;
    if (failure.isUnknown) throw failure;
    if (copy.download && !copy.mayBeDeleted) copy.download.remove();
    const latest = await copyOf(path).catch(() => copy);
    if (latest.state === copy.state || !copy.question.isConnected) throw failure;
    copy.question.replaceWith(latest.question);
    title.textContent = 'Delete ' + latest.all + '?';
    copy = latest;
    throw new Error(failure.message + '. The dialog now shows the new state' + (copy.download ? ', with a new copy.' : '.'));
  };

  confirmed(title, copy.question, 'Delete', async () => {
    if (copy.download) tools.append(copy.download);
    try {
      await post('delete', { path, state: copy.state }); // refused if anything is not as in the copy
    } catch (failure) {
      if (failure.isUnknown && copy.download && !tools.isConnected) announce(el('p', {}, path + ' may have been deleted. ', copy.download), copy.command());
      await review(failure);
    }
    if (tools.isConnected && !isEditing()) amend('tree', { path: path.slice(0, path.lastIndexOf('/')) });
    announce(el('p', {}, 'Deleted ' + copy.all + ' at ' + path + '. ', copy.download), copy.command());
  }, path);
}
