// Optional features of the board, which also works without JavaScript: local times, live updates, and actions on posts.

const posts = document.getElementById('posts');
const isMember = document.querySelector('.me') !== null;
const formKey = () => ({ __RequestVerificationToken: document.querySelector('[name=__RequestVerificationToken]').value });

// The address in the page contains the version. The error page names none, and the script can fail to load.
const requests = import(document.querySelector('link[href^="/js/request.js"]')?.href ?? '/js/request.js').catch(() => null);
export const request = async (address, options) => ((await requests)?.request ?? fetch)(address, options);
const reconnect = async () => (await requests)?.reconnect();

export function localTimes(root) {
  // Each new part of a page passes here.
  if (root.querySelector('.copy-code')) import('/js/copy.js').catch(() => {});
  // Use the browser's regional format if it matches the language of the page.
  const language = document.documentElement.lang;
  const locale = navigator.languages.find(own => own === language || own.startsWith(`${language}-`)) ?? language;
  const shown = new Intl.DateTimeFormat(locale, { dateStyle: 'medium', timeStyle: 'short' });
  for (const time of root.querySelectorAll('time')) {
    const at = new Date(time.dateTime);
    if (Number.isNaN(at.valueOf())) continue;
    if (time.className === 'ago') {
      time.title = shown.format(at);
      showAge(time, at);
    } else if (!time.dataset.format) time.textContent = shown.format(at);
    if (time.dataset.format) time.textContent = dayOf(at, time.dataset.format);
  }
}

// The reader's day in a format of the server (Times.cs), so that the text changes only if the day does.
function dayOf(at, format) {
  return format.replace(/y+|M+|d+|'.*?'/g, sign => {
    if (sign[0] === "'") return sign.slice(1, -1);
    const month = { MMM: 'short', MMMM: 'long' }[sign];
    if (month) return at.toLocaleString(document.documentElement.lang, { month, calendar: 'gregory' });
    return `${{ y: at.getFullYear() % 10 ** sign.length, M: at.getMonth() + 1, d: at.getDate() }[sign[0]]}`.padStart(sign.length, 0);
  });
}

/**
 * The text for a number.
 * @param {string} lines From Texts.Forms: the form of each number as a digit, and then the forms.
 * @param {number} number
 */
export function counted(lines, number) {
  const [digits, ...forms] = lines.split('\n');
  return forms[digits[number < 200 ? number : 100 + number % 100] ?? digits.at(-1)].replace(/\{0.*?\}/g, number);
}

// The same rules as Times.Ago on the server. Older times are dates, which stay as they are.
function showAge(time, at) {
  const age = Math.floor((Date.now() - at) / 60000);
  const { now, minutes, hours, days } = document.body.dataset;
  const [unit, size] = age < 60 ? [minutes, 1] : age < 1440 ? [hours, 60] : [days, 1440];
  if (age < 8 * 1440) time.textContent = age < 1 ? now : counted(unit, Math.floor(age / size));
}

// Replaces a post or a row with its new version. The keyboard focus stays there.
export function replace(old, fresh) {
  const focused = old.contains(document.activeElement) ? document.activeElement : null;
  const [text, other] = [old, fresh].map(post => post.querySelector('.prose'));
  // A reaction must not stop a video or close a spoiler.
  const closed = prose => prose?.outerHTML.replace(/(<details[^>]*) open=""/g, '$1');
  const isSame = text && closed(text) === closed(other);
  // A frame cannot be moved.
  if (isSame && old.querySelector('iframe') && fresh.querySelector('[data-script]:not(.post-foot *)'))
    return replace(...[old, fresh].map(post => post.querySelector('.post-foot')));
  old.replaceWith(fresh);
  if (isSame) other.replaceWith(text);
  if (!focused) return;
  if (fresh.contains(focused)) return focused.focus({ preventScroll: true });
  const same = [...fresh.querySelectorAll('a')].find(link => link.href === focused.href && link.dataset.react === focused.dataset.react)
    ?? fresh.querySelector('a.title');
  if (!same) fresh.tabIndex = -1;
  (same ?? fresh).focus({ preventScroll: true });
}

// --- Live updates --------------------------------------------------------------------------------------------------------

// Handlers get the event; connected(true or false) tells whether the stream is open. Returns a function that closes it.
export function openStream(address, handlers, connected = () => {}) {
  const opened = import(document.querySelector('link[href^="/js/stream.js"]')?.href ?? '/js/stream.js')
    .then(({ keepOpen }) => keepOpen(address, { ping() {}, queue: showQueue, bell: showBell, ...handlers }, connected, reconnect));
  return () => opened.then(stream => stream.close());
}

// Loads the posts or topics of a list again, within so many milliseconds.
export function refreshList(list, spread, begin = () => {}) {
  const fail = () => offerReload(document.getElementById('arrived'));
  import('/js/refresh.js').then(({ refresh }) => refresh({ list, prepare: localTimes, replace, begin, fail }, spread), fail);
}

// Returns the handler of the event "reload". Only after a repair does the page load by itself: a busy board must not get more work.
export const onReload = (list, begin) => (event, stream) => {
  const [reason, spread] = event.data.split(' ');
  if (reason === 'repaired') return refreshList(list, Number(spread), begin);
  stream.close();
  offerReload(document.getElementById('arrived'));
};

/**
 * Shows the number of new notifications, or of what waits for moderators.
 * @param {string} selector
 */
const showCount = selector => ({ data }) => {
  const count = document.querySelector(selector);
  if (!count) return;
  count.firstChild.data = data > 99 ? '99+' : data;
  count.className = 'count';
  count.hidden = data === '0';
};
const showQueue = showCount('#queue .count');
const showBell = showCount('#bell');

function startLiveUpdates(list) {
  const arrived = document.getElementById('arrived');
  const button = arrived.querySelector('button');
  let after, close;
  const unseen = [];
  // The request for a page that touch.js has fetched was no view. So its first stream says that it is open now.
  let opened = performance.getEntriesByType('navigation')[0]?.deliveryType === 'navigational-prefetch' ? '&opened=1' : '';

  button.addEventListener('click', () => {
    if (unseen[0]) location.assign(document.getElementById(unseen[0].id) ? `#${unseen[0].id}` : unseen[0].querySelector('.when').href);
    seen();
  });
  addEventListener('scroll', () => { if (unseen.length && atEnd()) seen(); }, { passive: true });

  function seen() {
    unseen.length = 0;
    arrived.hidden = true;
  }

  const atEnd = () => list.getBoundingClientRect().bottom < innerHeight + 120;

  // The server does not number live posts, because it does not know which posts the page shows.
  const headOf = post => post?.querySelector('.post-head');
  function number(post, value) {
    if (!value || !headOf(post)) return;
    headOf(post).dataset.number = value;
    post.querySelector('h2 .sr')?.replaceChildren(` #${value}`);
  }

  function add(html) {
    const post = new DOMParser().parseFromString(html, 'text/html').querySelector('article.post');
    if (!post) return;
    const there = document.getElementById(post.id);
    // The user is editing it.
    if (there?.querySelector('form')) return;
    // An edited, deleted or restored post.
    if (there) {
      localTimes(post);
      number(post, headOf(there)?.dataset.number);
      replace(there, post);
      return;
    }
    const wasAtEnd = atEnd();
    // Ids increase with time. Posts from another side of a partition can belong further up.
    // A post from a wrong clock has its date as another id.
    const at = ({ dataset }) => dataset.at ?? dataset.id;
    const later = [...list.children].find(other => at(other) > at(post));
    // A post of an earlier or later page.
    if (later ? later === list.firstElementChild && document.getElementById('earlier') : !list.dataset.live) return;
    localTimes(post);
    post.classList.add('new');
    list.insertBefore(post, later ?? null);
    if (later) import('/js/duplicates.js').then(({ drop }) => drop(post, unseen), () => {});
    const numbered = [...list.querySelectorAll('.post:not(.held)')];
    if (numbered.pop() === post) number(post, Number(headOf(numbered.pop())?.dataset.number) + 1);
    setTimeout(() => post.classList.remove('new'), 4000);
    if (wasAtEnd) return;
    unseen.push(post);
    button.textContent = counted(arrived.dataset.counted, unseen.length);
    arrived.hidden = false;
  }

  const note = event => {
    opened = '';
    if (event.lastEventId) after = event.lastEventId;
  };
  // A page without the end of the topic does not ask for missed posts, because most of them are not its own.
  const address = () => `/t/${location.pathname.split('/')[2]}/live?after=${encodeURIComponent(list.dataset.live ? after : '')}${opened}`;
  const handlers = { ping: note, post: event => { note(event); add(event.data); }, here: showReaders, reload: onReload(list) };
  function listen() {
    close?.();
    after = list.dataset.after;
    close = openStream(address, handlers, open => { list.dataset.connected = open && list.dataset.live ? 'yes' : ''; });
  }
  // See scrolling.js.
  list.addEventListener('last-page', listen);
  // See send.js.
  list.addEventListener('own-post', event => { add(event.detail); seen(); });
  if (list.dataset.live || here || isMember || opened) listen();
}

export function offerReload(arrived) {
  const button = arrived.querySelector('button');
  arrived.hidden = false;
  button.textContent = arrived.dataset.reload;
  // After a 304, a guest's stream would start at the old position again.
  const renew = async () => isMember || (await request('', { cache: 'reload' })).text();
  button.addEventListener('click', () => renew().finally(() => location.reload()), { once: true });
}

// --- Readers of the topic -------------------------------------------------------------------------------------------------

const here = document.getElementById('here');

// Plain text that screen readers do not announce.
function showReaders(event) {
  if (here) here.textContent = event.data;
}

// --- People --------------------------------------------------------------------------------------------------------------

// Loads the cards of people when the mouse first comes to a name.
function loadCards(event) {
  if (event.pointerType !== 'mouse' || !event.target.closest('a[href^="/u/"]')) return;
  document.removeEventListener('pointerover', loadCards);
  // If this fails, the name still leads to the profile.
  import('/js/cards.js').then(({ showCards }) => showCards(localTimes, event), () => {});
}

// --- Actions on posts ----------------------------------------------------------------------------------------------------

// A click on a link with data-send posts its data to that address. For guests and after a failure, the link leads to the form's page.
async function send(event) {
  const link = event.target.closest('a[data-send]');
  if (!link || !isMember || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  const post = link.closest('article.post');
  const body = new URLSearchParams({ ...link.dataset, ...formKey() });
  // The others name the state that they want.
  const attempts = link.dataset.send.includes('toggle=') ? 1 : 3;
  try {
    // The answer is the topic with the changed post.
    const answer = await request(new URL(link.dataset.send, link), { method: 'POST', body, attempts });
    const page = new DOMParser().parseFromString(await answer.text(), 'text/html');
    if ((await requests)?.showRefusal(page, link.isConnected ? link.parentElement : document.getElementById(post.id))) return;
    const fresh = answer.ok && page.getElementById(post.id);
    if (!fresh) throw new Error();
    localTimes(fresh);
    const there = document.getElementById(post.id);
    // While the user edits the post, the text stays.
    if (there.querySelector('form')) there.querySelector('.parts').replaceWith(fresh.querySelector('.parts'));
    else replace(there, fresh);
  } catch {
    await reconnect();
    // A post that waits to be sent goes first.
    if (!document.querySelector('.compose [readonly]')) location.assign(link.href);
  }
}

// If the script of a link fails, the link is followed.
function openInPlace(event) {
  const link = event.target.closest('#posts .post-foot > [href^="/p/"]:last-child, .prose a[href^="/f/"]:has(img), a[data-script]');
  if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  import(link.dataset.script ?? (link.closest('.prose') ? '/js/viewer.js' : '/js/more.js'))
    .then(({ show }) => show(link)).catch(() => location.assign(link.href));
}

// --- Drafts -------------------------------------------------------------------------------------------------------------

// draft.js keeps a copy of each draft in this browser. It is deleted when the server says that the text was posted or discarded, and when
// the user signs out.
function forgetDrafts() {
  const begin = `draft:${document.querySelector('.me')?.pathname.slice(3)}:`;
  const posted = /(?:^|; )connect-posted=([^;]+)/.exec(document.cookie)?.[1];
  try {
    if (posted) localStorage.removeItem(begin + decodeURIComponent(posted));
    document.querySelector('form[action="/signout"]')?.addEventListener('submit', () => {
      Object.keys(localStorage).filter(key => key.startsWith(begin)).forEach(key => localStorage.removeItem(key));
    });
  } catch { /* storage is not allowed */ }
  if (posted) document.cookie = 'connect-posted=; path=/; max-age=0';
}

// These parameters make a page report the result of a form. They must not be shared, bookmarked or loaded again.
function forgetResult() {
  const address = new URL(location.href);
  const results = ['confirm', 'pending', 'done', 'saved'].filter(name => address.searchParams.has(name));
  for (const name of results) address.searchParams.delete(name);
  if (results.length) history.replaceState(history.state, '', address);
}

// Prevents double clicks. The server would ignore the second request anyway.
function preventDoubleSubmit(form) {
  form.addEventListener('submit', event => {
    if (form.dataset.sent) event.preventDefault();
    form.dataset.sent = 'yes';
    setTimeout(() => delete form.dataset.sent, 5000);
  });
  addEventListener('pageshow', () => delete form.dataset.sent);
}

// --- "Back" ---------------------------------------------------------------------------------------------------------------

// Browsers can keep a page despite no-store, and its session can end meanwhile. Only a list that back.js guards may return.
function forgetPage({ persisted, type }) {
  if (!persisted || !isMember || document.querySelector('main:not(:has(#carried, [data-private])) [data-kept]')) return;
  // Unlike "hidden", this keeps the reader's place.
  document.body.style.opacity = 0;
  document.body.inert = true;
  document.title = '';
  if (type === 'pageshow') location.reload();
}

for (const event of ['pagehide', 'pageshow']) addEventListener(event, forgetPage);
forgetDrafts();
forgetResult();
try { if (isMember && sessionStorage.dock) import('/js/carry.js').catch(() => {}); } catch { /* storage is not allowed */ }
localTimes(document);
document.addEventListener('pointerover', loadCards);
document.addEventListener('click', send);
document.addEventListener('click', openInPlace);
// A field can have the focus before this script runs.
for (const event of ['focusin', 'input'])
  document.addEventListener(event, ({ target }) => target.dataset?.suggest && import('/js/suggest.js').catch(() => {}));
if (posts) startLiveUpdates(posts);
else if (isMember && !document.getElementById('topics')?.dataset.live && !document.querySelector('[data-stream]')) {
  // Pages without another stream get only the numbers in the header.
  openStream(() => '/header/live', { reload: (_, stream) => stream.close() });
}
if (!posts && document.querySelector('a[href^="/t/"]')) import('/js/touch.js').catch(() => {});
// The editor's files go into the browser's cache when the page has had its turn.
const fetchAhead = () => Promise.all(document.getElementById('ahead')?.content.split(' ')
  .map(file => request(file, { priority: 'low', attempts: 1, deadline: 60000 })) ?? [])
  .then(all => all.every(answer => answer.ok) && dispatchEvent(new Event('ahead')), () => {});
if (!navigator.connection?.saveData) addEventListener('load', () => setTimeout(fetchAhead, 2000));
const reload = img => { img.src = `${img.src.split('?')[0]}?${Date.now()}`; };
setInterval(() => document.hidden || document.querySelectorAll('img.drawing').forEach(reload), 10000);
setInterval(() => document.querySelectorAll('time.ago').forEach(time => showAge(time, new Date(time.dateTime))), 30000);
addEventListener('load', () => navigator.serviceWorker?.register('/worker.js').catch(() => { /* not allowed in this browser */ }));
// A click beside an open menu closes it, and so does Escape.
const openMenus = () => document.querySelectorAll(':is(.menu, .dropdown)[open]');
document.addEventListener('click', event => openMenus().forEach(menu => { menu.open = menu.contains(event.target); }));
document.addEventListener('keydown', event => {
  if (event.key !== 'Escape') return;
  for (const menu of openMenus()) {
    menu.open = false;
    menu.firstElementChild.focus();
  }
});
document.querySelectorAll('main form').forEach(preventDoubleSubmit);
requests.then(loaded => loaded?.watchForms());
