// Deletes a subtree, after it has offered a backup of it.
import { amend, get, post } from './page.js';
import { confirmed, count, el } from './dom.js';

const MAX_NAMED = 8;

// The link to the backup goes into `tools` before the deletion, so that it stays if the response is lost.
export async function remove(path, tools) {
  const { znodes, state, backup, incompleteAcls } = await get('export?' + new URLSearchParams({ path }));
  const all = count(znodes.length, 'znode', 'znodes');
  const ephemerals = znodes.filter(each => each.session).length;
  const hasCopy = ephemerals < znodes.length;
  const file = 'deleted' + path.replace(/[^\w-]+/g, '-').slice(0, 100) + '.backup';
  const bytes = Uint8Array.from(atob(backup), letter => letter.charCodeAt(0));
  const download = el('a', { class: 'accent', href: URL.createObjectURL(new Blob([bytes], { type: 'application/octet-stream' })), download: file }, 'Download the copy');
  const command = () => el('p', {}, 'To bring them back, run ', el('code', { class: 'mono' }, 'pinfold restore ' + file));
  const question = el('div', {},
    el('p', {}, znodes.slice(0, MAX_NAMED).map(each => each.path).join(', ') + (znodes.length > MAX_NAMED ? ' …' : '')),
    ephemerals > 0 && el('p', { class: 'alarm' }, 'This deletes ' + count(ephemerals, 'ephemeral znode', 'ephemeral znodes') + ', which cannot be restored. '
      + 'An owner loses its lock, its leadership or its claim at once, but may keep acting as the holder, at the same time as the next holder. Stop its process first.'),
    hasCopy && el('p', {}, el('button', { type: 'button', onclick: () => download.click() }, 'Download them first')), hasCopy && command(),
    incompleteAcls > 0 && el('p', { class: 'alarm' }, 'The ACL of ' + count(incompleteAcls, 'znode', 'znodes')
      + ' cannot be copied completely without the admin permission. Other digest users will have no access after a restore.'));
  confirmed('Delete ' + all + '?', question, 'Delete', async () => {
    tools.querySelector('a[download]')?.remove();
    if (hasCopy) tools.append(download);
    await post('delete', { path, state }); // refused if anything is not as in the copy
    amend('tree', { path: path.slice(0, path.lastIndexOf('/')) });
    document.querySelector('aside').prepend(el('div', { class: 'outcome', role: 'status' },
      el('p', {}, 'Deleted ' + all + ' at ' + path + '. ', hasCopy && download), hasCopy && command()));
  }, path);
}
