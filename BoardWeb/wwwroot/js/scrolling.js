// While the reader scrolls through a topic, posts come and go at both ends of the page, the address follows, and the title stays in view.

/** @param {string} selector */
const element = selector => /** @type {HTMLElement} */ (document.querySelector(selector));
/** @type {typeof import('./board.js')} */
const { request, localTimes } = await import(`${element('script[src^="/js/board.js"]').getAttribute('src')}`);
/**
 * @type {{ shown(): HTMLElement[], at(post: Element): string, current(): HTMLElement | undefined, restore(): boolean, isAhead: boolean }}
 */
const reading = await import(`${element('script[src^="/js/reading.js"]').getAttribute('src')}`);
const { shown, at, current, restore } = reading;

/** @typedef {'earlier' | 'later'} Side An end of the page, and the id of its links. */

// Four pages. A phone lays out so many without a delay.
const maxPosts = 200;
// In heights of the window. Posts leave further away than they come, so that the same ones do not come and go in turn.
const loadWithin = 2;
const keepWithin = 3;
// Milliseconds. Safari allows 100 changes of the address in 30 s.
const addressEvery = 350;
const restsAfter = 150;
const firstRetry = 1000;
const maxRetry = 30000;

const posts = element('#posts');
const bar = element('.topic-bar');
const path = `${bar.dataset.address}`;
/** @type {Side[]} */
const sides = ['earlier', 'later'];
/** @param {Element} part */
const topOf = part => part.getBoundingClientRect().top;
/** @param {number} milliseconds */
const sleep = milliseconds => new Promise(done => setTimeout(done, milliseconds));

/**
 * How far a part of the page is beyond the window, in heights of the window.
 * @param {Element} part
 * @param {Side} side
 */
const distanceOf = (part, side) => (side === 'later' ? topOf(part) - innerHeight : -part.getBoundingClientRect().bottom) / innerHeight;

// --- Nothing jumps -----------------------------------------------------------------------------------------------------------

// WebKit does not keep what is on the screen in place when something above it changes.
const browserAnchors = getComputedStyle(document.body).overflowAnchor === 'auto';
let anchor = { id: '', offset: 0 };
let scrolledAt = 0;

// On an iPhone, a correction would stop the movement that a finger has begun.
const mustWait = () => !browserAnchors && navigator.maxTouchPoints > 0 && performance.now() - scrolledAt < restsAfter;

function chooseAnchor() {
  const post = current();
  anchor = post && scrollY > 0 ? { id: post.id, offset: topOf(post) + scrollY } : { id: '', offset: 0 };
}

// Makes up for pictures that load above the screen, and for posts that change there.
function holdAnchor() {
  if (browserAnchors) return;
  const post = anchor.id && document.getElementById(anchor.id);
  const moved = post ? topOf(post) + scrollY - anchor.offset : 0;
  if (Math.abs(moved) >= 1) scrollBy(0, Math.round(moved));
  chooseAnchor();
}

/**
 * Other browsers need this too: they hold nothing at the top of a page, and below the posts they would hold the footer.
 * @param {() => void} change
 */
function inPlace(change) {
  const post = current() ?? posts;
  const top = topOf(post);
  change();
  const moved = topOf(post) - top;
  if (Math.abs(moved) >= 1) scrollBy(0, Math.round(moved));
  chooseAnchor();
}

// --- Posts come and go -------------------------------------------------------------------------------------------------------

// After a print, all posts stay. Phones do not wait in print(), and people print again with other settings.
let keepsAll = false;

/** @param {Side} side */
const edgeOf = side => shown().at(side === 'later' ? -1 : 0);

/**
 * The page that goes on from an end of this one.
 * @param {Side} side
 */
function nextPage(side) {
  const id = edgeOf(side)?.dataset.id;
  return side === 'later' ? `${path}?after=${id}` : `${path}?before=${id}#p-${id}`;
}

/**
 * The same links as in Topic.cshtml.
 * @param {Side} side
 */
function showLinks(side) {
  if (!document.getElementById(side)) {
    const [ariaLabel, ...texts] = `${bar.dataset[side]}`.split('|');
    const [far, near] = texts.map(textContent => Object.assign(document.createElement('a'), { textContent }));
    const links = Object.assign(document.createElement('nav'), { id: side, className: 'pages', ariaLabel });
    far.href = side === 'later' ? `${path}?end=1#footer` : path;
    near.rel = side === 'later' ? 'next' : 'prev';
    links.append(...(side === 'later' ? [near, far] : [far, near]));
    posts.insertAdjacentElement(side === 'later' ? 'afterend' : 'beforebegin', links);
  }
  element(`#${side} :is([rel~=prev], [rel=next])`).setAttribute('href', nextPage(side));
}

/** @param {Element} post */
const isInUse = post =>
  post.querySelector('form, iframe')
  || [...post.querySelectorAll('video'), ...post.querySelectorAll('audio')].some(player => !player.paused);

/** Removes the posts that are furthest from the screen. */
function unload() {
  const all = shown();
  if (all.length <= maxPosts || mustWait() || keepsAll) return;
  /** @type {Record<Side, Element[]>} */
  const leaving = { earlier: [], later: [] };
  /** @type {(post: Element, side: Side) => number} */
  const spare = (post, side) => (isInUse(post) ? 0 : distanceOf(post, side));
  while (all.length > maxPosts) {
    const [above, below] = [spare(all[0], 'earlier'), spare(all[all.length - 1], 'later')];
    if (Math.max(above, below) < keepWithin) break;
    if (above > below) leaving.earlier.push(...all.splice(0, 1));
    else leaving.later.push(...all.splice(-1));
  }
  if (leaving.later.length) delete posts.dataset.live;
  for (const side of sides.filter(each => leaving[each].length))
    inPlace(() => {
      for (const post of leaving[side]) {
        document.getElementById(post.id.replace('p-', 'gap-'))?.remove();
        post.remove();
      }
      posts.querySelector(':scope > .divider:is(:first-child, :last-child)')?.remove();
      posts.querySelector(':scope > .time-gap:first-child')?.remove();
      showLinks(side);
    });
}

/**
 * @param {Side} side
 * @param {Document} page
 * @param {Element} edge The post from which it goes on.
 */
function add(side, page, edge) {
  const isLater = side === 'later';
  const list = page.getElementById('posts');
  const hasMore = page.getElementById(side) !== null;
  const fresh = [...page.querySelectorAll('#posts > article')]
    .filter(post => !document.getElementById(post.id) && at(post) > at(edge) === isLater);
  if (!list || (hasMore && !fresh.length)) throw new Error('The answer has no further posts.');
  const hasFocus = document.activeElement?.closest(`#${side}`);
  localTimes(list);
  inPlace(() => {
    if (isLater) posts.append(...fresh);
    else posts.prepend(...fresh);
    for (const gap of list.querySelectorAll(':scope > .time-gap'))
      if (!document.getElementById(gap.id)) document.getElementById(gap.id.replace('gap-', 'p-'))?.before(gap);
    if (hasMore) showLinks(side);
    else document.getElementById(side)?.remove();
  });
  if (hasFocus) (fresh.at(isLater ? 0 : -1) ?? edge).querySelector('a')?.focus({ preventScroll: true });
  const total = page.querySelector('#timeline [type=range]')?.getAttribute('max');
  if (total) document.querySelector('#timeline [type=range]')?.setAttribute('max', total);
  if (isLater && !hasMore) {
    if (!page.getElementById('next-unread')) document.getElementById('next-unread')?.parentElement?.remove();
    Object.assign(posts.dataset, list.dataset);
    posts.dispatchEvent(new Event('last-page')); // board.js asks for the posts since this page was made
  }
  unload();
}

/** @type {Set<Side>} */
const loading = new Set();
const failures = { earlier: 0, later: 0 };

/** @param {Side} side */
async function load(side) {
  const edge = edgeOf(side);
  if (!edge || loading.has(side)) return;
  loading.add(side);
  try {
    const answer = await request(nextPage(side));
    // A topic that was merged leads to another one.
    if (!answer.ok || !answer.url.includes(`/t/${path.split('/')[2]}`)) throw new Error(`${answer.url} answered ${answer.status}`);
    const page = new DOMParser().parseFromString(await answer.text(), 'text/html');
    while (side === 'earlier' && mustWait()) await sleep(restsAfter);
    // If posts have left meanwhile, these would leave a gap.
    if (edgeOf(side)?.id === edge.id) add(side, page, edge);
    failures[side] = 0;
  } catch {
    await sleep(Math.min(firstRetry * 2 ** failures[side]++, maxRetry) * (1 + Math.random()));
  }
  loading.delete(side);
  update();
}

// After a failure the link is followed, and its page names the cause.
document.addEventListener('click', event => {
  const link = /** @type {Element} */ (event.target).closest('#earlier [rel~=prev], #later [rel=next]');
  const side = link?.closest('#later') ? 'later' : 'earlier';
  if (!link || failures[side] || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  void load(side);
});

// --- Printing ----------------------------------------------------------------------------------------------------------------

// If a page fails so often, the printout says that it is only a part.
const maxPrintFailures = 3;

/** Loads all posts, and prints them. board.js calls it for the link in the timeline. */
export async function show() {
  if (posts.ariaBusy) return;
  keepsAll = true;
  posts.ariaBusy = 'true';
  for (const side of sides) {
    failures[side] = 0;
    while (document.getElementById(side) && edgeOf(side) && failures[side] < maxPrintFailures)
      await (loading.has(side) ? sleep(restsAfter) : load(side));
  }
  posts.ariaBusy = null;
  print();
}

document.addEventListener('keydown', event => {
  if (event.key !== 'p' || !(event.ctrlKey || event.metaKey) || !document.querySelector('#earlier, #later')) return;
  event.preventDefault();
  void show();
});

// --- The address -------------------------------------------------------------------------------------------------------------

// A link to a post stays in the address while the post is in view, if its page also has the reader's place.
const linked = { address: location.href, id: location.hash.slice(1), page: new Set(shown().map(post => post.id)) };
let addressTimer = 0;

/** @param {HTMLElement} post */
function addressOf(post) {
  // So does a link to a heading.
  const heading = posts.querySelector('.prose :target')?.closest('[id^="h-"]');
  const own = heading && sides.every(side => distanceOf(heading, side) < 0) && heading.closest('article');
  const target = location.href === linked.address && linked.page.has(post.id) && linked.id && document.getElementById(linked.id);
  if (target && linked.page.has(target.id) && sides.every(side => distanceOf(target, side) < 0)) return location.href;
  const isFirst = post === edgeOf('earlier') && !document.getElementById('earlier');
  // The address can name a place in a drawing above the posts.
  if (isFirst && !/[?&](at|after|before|end|date)=|#p-/.test(location.href)) return location.href;
  const ofPost = isFirst ? location.pathname : `?at=${post.dataset.id}#${post.id}`;
  const address = new URL(own ? `?at=${own.dataset.id}#${heading.id}` : ofPost, location.href);
  if (!isFirst && post.matches('.moved')) address.searchParams.set('old', '1'); // see TopicQuery.IsOld
  const draft = new URLSearchParams(location.search).get('draft');
  if (draft) address.searchParams.set('draft', draft);
  return address.href;
}

/** Returns false if the place is the same as before. */
function notePlace() {
  const post = current();
  if (!post) return false;
  const place = { ...history.state, post: post.id, top: Math.round(topOf(post)), isAhead: reading.isAhead };
  if (JSON.stringify(place) === JSON.stringify(history.state)) return false;
  // The browser would return to the same pixel of a page with other posts.
  history.scrollRestoration = 'manual';
  history.replaceState(place, '', addressOf(post));
  return true;
}

function followPlace() {
  addressTimer = 0;
  if (notePlace()) addressTimer = setTimeout(followPlace, addressEvery);
}

addEventListener('click', notePlace, true);
addEventListener('beforeunload', notePlace);
// "Back" from a footnote, or from another link within the page.
addEventListener('popstate', () => {
  if (history.state?.post && !restore()) location.reload();
});

// --- The title ---------------------------------------------------------------------------------------------------------------

const title = Object.assign(document.createElement('a'), { href: path, dir: 'auto', textContent: bar.dataset.title });

function showTitle() {
  // The header can have several lines, or scroll away.
  const below = Math.max(0, Math.floor(element('.top').getBoundingClientRect().bottom));
  bar.style.top = `${below}px`;
  if (topOf(bar) > below + 1) title.remove();
  else if (!title.isConnected) bar.prepend(title);
}

function update() {
  holdAnchor();
  showTitle();
  if (!addressTimer) followPlace();
  for (const side of sides) {
    const links = document.getElementById(side);
    if (links && !document.hidden && distanceOf(links, side) < loadWithin) void load(side);
  }
}

let unloadTimer = 0;
function unloadAtRest() {
  clearTimeout(unloadTimer);
  unloadTimer = setTimeout(unload, 2 * restsAfter);
}

addEventListener('scroll', () => {
  scrolledAt = performance.now();
  update();
  unloadAtRest();
});
// After "Back", WebKit sends this event while the page is at its top, and only then returns to the reader's place.
addEventListener('visibilitychange', () => requestAnimationFrame(update));
new ResizeObserver(update).observe(element('main'));
new MutationObserver(unloadAtRest).observe(posts, { childList: true }); // live posts
import('./touch.js').catch(() => { /* links to other topics work without it */ });
