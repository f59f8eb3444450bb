// Decides for all pages whether what they show is current and complete, and says at the top if it is not.
import { now, setClock, when } from './dom.js';

const SILENCE = 6_000; // the member says every two seconds that it is there
const HASTE = 1_000; // a shorter gap, as when another page is opened, is not worth a word

const notice = document.querySelector('.notice');
const about = document.querySelector('.about');
let facts = { lostAt: now(), parts: [] };

// What is wrong with a page at a time; nothing if all is current and complete. The facts:
//   member   its number, once it has answered
//   lostAt   since when there is no connection to it; undefined while there is one
//   refusal  why it does not answer
//   needsLogin, hasLogoutFailed  why the page asks for no data
//   heardAt  when it last said that it is there
//   outdated, knownAt  what keeps it from knowing the latest changes, and until when it knew them; 0 is before its start
//   lateSince  since when a part of the page has been waiting for an update; 0 if none has for long
//   parts    for each query of the page, since when its answer is awaited, or the error or the gap in the answer
export function judge({ member, needsLogin, hasLogoutFailed, lostAt, refusal, heardAt, outdated, knownAt, lateSince, parts }, at) {
  const name = member ? 'member ' + member : 'this member';
  if (hasLogoutFailed) return { text: 'The logout failed, because ' + name + ' did not answer. Your login may still be valid, so this page keeps trying.' };
  if (needsLogin) return { isCalm: true, text: 'This server requires a login. Log in to see this page.' };
  // A member that had no leader, or was silent, knew nothing newer when the connection ended.
  const known = outdated ? knownAt : (lostAt ?? at) - heardAt > SILENCE ? heardAt : lostAt;
  const old = (text, since) => ({ isOld: true, since, known, text: text + '. This page shows what was known ' + (known ? 'at ' + when(known) : 'before it started') + '.' });
  if (lostAt !== undefined) return old((refusal ? 'No answers from ' : 'Not connected to ') + name + (refusal ? ': ' + refusal : ''), lostAt);
  if (at - heardAt > SILENCE) return old('No sign of life from ' + name, heardAt);
  if (outdated) return old(name[0].toUpperCase() + name.slice(1) + ' ' + outdated, knownAt);
  const awaited = parts.find(part => part.awaitedSince);
  if (awaited) return { since: awaited.awaitedSince, text: 'Waiting for an answer of ' + name + ' since ' + when(awaited.awaitedSince) + '.' };
  const failed = parts.find(part => part.error);
  if (failed) return { since: failed.at, text: 'A part of this page cannot be shown since ' + when(failed.at) + ': ' + failed.error + '.' };
  if (lateSince) return { since: lateSince, text: 'A part of this page is waiting for an update, and shows what was known at ' + when(lateSince) + '.' };
  const gaps = [...new Set(parts.map(part => part.partial).filter(Boolean))];
  return gaps.length ? { isLive: true, text: 'Not everything is shown: ' + gaps.join('; ') + '.' } : { isLive: true, text: '' };
}

function show() {
  const { isLive = false, isOld = false, isCalm = false, since, known, text } = judge(facts, now());
  if (!isLive && now() - since < HASTE) return;
  about.classList.toggle('live', isLive);
  document.body.classList.toggle('old', isOld);
  notice.classList.toggle('calm', isCalm);
  setClock(isOld ? known || facts.heardAt : undefined); // a lock is not held for longer than somebody knows
  if (notice.textContent !== text) notice.textContent = text;
}
setInterval(show, 500);

function learn(news) {
  facts = { ...facts, ...news };
  show();
}

export const meet = member => learn({ member });
export const demandLogin = needsLogin => learn({ needsLogin });
export const failLogout = hasLogoutFailed => learn({ hasLogoutFailed });
// All answers on the page are from before now.
export const ask = queries => learn({ lostAt: facts.lostAt ?? now(), parts: queries.map(() => ({ awaitedSince: now() })) });
export const lose = refusal => learn({ lostAt: facts.lostAt ?? now(), refusal });
export const hear = ({ outdated, knownAt, lateSince }) => learn({ lostAt: undefined, refusal: undefined, heardAt: now(), outdated, knownAt, lateSince });
export const answer = (number, { error, partial }) => learn({ parts: facts.parts.map((part, i) => i !== number ? part : { error, partial, at: error && part.error ? part.at : now() }) });
