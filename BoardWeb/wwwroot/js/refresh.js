// Makes the posts or topics of an open page current when its stream cannot tell what has changed. The rest of the page stays, and with it
// what the user is writing.

/** @type {typeof import('./request.js')} */
const { request } = await import(/** @type {HTMLScriptElement} */ (document.querySelector('script[src^="/js/board.js"]')).src);

// A reader who has added more pages to a topic is asked to reload it.
const maxPages = 10;
// Milliseconds.
const pause = 1000;
const maxAttempts = 4;

/**
 * @typedef {object} View
 * @property {HTMLElement} list The parent of the posts or topics.
 * @property {(root: Element) => void} prepare Called for each loaded item.
 * @property {(old: Element, fresh: Element) => void} replace
 * @property {() => void} begin Called before each request.
 * @property {() => void} fail Called if the page cannot be made current.
 */

let isStale = false;
let isRunning = false;

/** @param {string} address */
async function load(address) {
  const answer = await request(address);
  if (!answer.ok) throw new Error(`${address} answered ${answer.status}`);
  return new DOMParser().parseFromString(await answer.text(), 'text/html');
}

/**
 * Orders posts. Ids increase with time, and a post from a wrong clock has its date as another id.
 * @param {Element} post
 */
const at = post => post.getAttribute('data-at') ?? post.getAttribute('data-id') ?? '';

/**
 * The posts from the first to the last one that the page shows, or to the end of the topic if it shows that.
 * @param {Element[]} shown
 * @returns {Promise<Element[] | null>} Null if they are too many.
 */
async function loadPosts(shown) {
  const first = document.getElementById('earlier') ? shown[0] : undefined;
  const last = document.getElementById('later') ? shown.at(-1) : undefined;
  /** @type {Map<string, Element>} */
  const posts = new Map();
  let address = location.pathname + (first ? `?at=${first.getAttribute('data-id')}&old=1` : '');
  for (let pages = 0; pages < maxPages; pages++) {
    const page = await load(address);
    const found = [...page.querySelectorAll('#posts > article')];
    for (const post of found) if (at(post) >= at(first ?? post) && at(post) <= at(last ?? post)) posts.set(post.id, post);
    const title = page.querySelector('h1');
    if (title) document.querySelector('h1')?.replaceWith(title);
    const next = page.querySelector('#later [rel=next]')?.getAttribute('href');
    if (!next || (last && found.some(post => at(post) >= at(last)))) return [...posts.values()];
    address = next;
  }
  return null;
}

/** @param {View} view */
async function update({ list, prepare, replace }) {
  // Items that the stream brings meanwhile are not among these, and stay.
  const shown = [...list.querySelectorAll(':scope > [id]')];
  const items = list.id === 'posts' ? await loadPosts(shown) : [...(await load(location.href)).querySelectorAll('#topics li.topic')];
  if (!items) return false;
  // The reader has scrolled on, and posts that have left the page must not return. Those that the stream has replaced are still there.
  const [first, last] = [shown[0], shown.at(-1)];
  if (list.id === 'posts' && (list.querySelector('article')?.id !== first?.id || (last && !document.getElementById(last.id)))) {
    isStale = true;
    return true;
  }
  /** @param {Element} old */
  const mayChange = old => shown.includes(old) && !old.querySelector('form');
  for (const old of shown) if (mayChange(old) && !items.some(item => item.id === old.id)) old.remove();
  /** @type {Element | undefined} */
  let previous;
  for (const fresh of items) {
    prepare(fresh);
    const old = document.getElementById(fresh.id);
    if (old && mayChange(old) && !old.isEqualNode(fresh)) replace(old, fresh);
    const item = document.getElementById(fresh.id) ?? fresh;
    if (!old && !previous) list.prepend(item);
    else if (previous && (!old || previous.compareDocumentPosition(item) & Node.DOCUMENT_POSITION_PRECEDING)) previous.after(item);
    previous = item;
  }
  if (previous) document.querySelector('main .empty')?.remove();
  return true;
}

/**
 * Waits for this time, or until the tab is shown. Hidden tabs load nothing.
 * @param {number} milliseconds
 * @returns {Promise<void>}
 */
function whenDue(milliseconds) {
  return new Promise(resolve => {
    const check = () => {
      if (document.hidden) return;
      document.removeEventListener('visibilitychange', check);
      resolve();
    };
    document.addEventListener('visibilitychange', check);
    setTimeout(check, milliseconds);
  });
}

/**
 * Calls during an update cause one further update.
 * @param {View} view
 * @param {number} spread The milliseconds over which all open pages spread their requests.
 */
export async function refresh(view, spread) {
  isStale = true;
  if (isRunning) return;
  isRunning = true;
  for (let wait = 0, failures = 0; isStale; wait = pause * 2 ** failures) {
    await whenDue(wait + Math.random() * spread);
    isStale = false;
    try {
      view.begin();
      if (!(await update(view))) view.fail();
    } catch {
      isStale = ++failures < maxAttempts;
      if (!isStale) view.fail();
    }
  }
  isRunning = false;
}
