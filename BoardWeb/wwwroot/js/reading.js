// The reader's place in a topic: reports what the screen has shown, returns there after "Back" or a reload, shows the position, and jumps.
// What only a reader who scrolls needs is in scrolling.js.

const board = import(document.querySelector('script[src^="/js/board.js"]').src);
const posts = document.getElementById('posts');
const timeline = document.getElementById('timeline');
const range = timeline?.querySelector('[type=range]');
const places = document.querySelectorAll('.position');
const me = document.querySelector('.me')?.pathname;
const topic = location.pathname.split('/')[2];
// NaN for posts that were moved away.
const numberOf = post => Number(post.querySelector('.post-head')?.dataset.number);

// Where a post begins after a jump, in pixels: below the header, with the end of the post before it.
const start = 150;

export const shown = () => [...posts.querySelectorAll('article.post')];
// Orders posts. Ids increase with time, and a post from a wrong clock has its date as another id.
export const at = ({ dataset }) => dataset.at ?? dataset.id;
export const current = (line = start) => shown().findLast((post, index) => !index || post.getBoundingClientRect().top < line);

// --- What was read ---------------------------------------------------------------------------------------------------------

// So many pixels of a post must have been on the screen: its author and first lines.
const minSeen = 100;
// Milliseconds. Each report is a row on every node.
const reportEvery = 1000;

const readOn = document.getElementById('read-on');
const target = document.getElementById(location.hash.slice(1));
let reached = '', reported, timer;

// Writing leads to the form or to one's own post, which can be beyond unread posts. These stay unread until the reader returns to the first
// of them.
export let isAhead = history.state?.isAhead ?? (location.hash === '#reply' || !!target?.matches(`.post:has(.author[href="${me}"])`));

export const goAhead = () => { isAhead = true; };

function noteRead() {
  if (!me || document.hidden) return;
  isAhead &&= !!readOn && at(current()) > at(readOn);
  if (readOn) readOn.hidden = !isAhead;
  const end = innerHeight - (parseFloat(document.documentElement.style.getPropertyValue('--dock')) || 0);
  const post = shown().findLast(each => each.getBoundingClientRect().top + Math.min(each.offsetHeight, minSeen) < end);
  if (!isAhead && post && at(post) > reached) {
    reached = at(post);
    posts.dataset.read = post.dataset.id;
  }
  document.getElementById('next-unread')?.setAttribute('href', `/unread?handler=next&topic=${topic}&upTo=${posts.dataset.read ?? ''}`);
  if (!timer) report();
}

async function report() {
  const { read, left } = posts.dataset;
  clearTimeout(timer);
  timer = !left && read !== reported && setTimeout(report, reportEvery);
  if (!timer) return;
  reported = read;
  const { request } = await board;
  const key = document.querySelector('[name=__RequestVerificationToken]');
  const body = new URLSearchParams({ Topic: topic, Post: read, [key.name]: key.value });
  // Members who may only read have no levels, and cannot post anything.
  const answer = await (document.getElementById('attention')
    ? request('/write/read', { method: 'POST', body, keepalive: true, attempts: 3 })
    : request(`/t/${topic}?read=${read}`, { keepalive: true })).catch(() => null);
  // A busy board is asked again only when the reader moves or leaves.
  if (!answer || answer.status > 428) setTimeout(() => { reported = undefined; }, 2 * reportEvery);
}

// --- The position ----------------------------------------------------------------------------------------------------------

function show(number) {
  for (const place of places) {
    place.querySelector('b').textContent = number;
    place.querySelector('span').textContent = range.max;
  }
  let current;
  for (const link of timeline.querySelectorAll('a[data-number]')) {
    link.removeAttribute('aria-current');
    if (Number(link.dataset.number) <= number) current = link;
  }
  current?.setAttribute('aria-current', 'true');
}

export function follow() {
  if (!current()) return;
  noteRead();
  if (!timeline) return;
  range.max = Math.max(range.max, numberOf(posts.lastElementChild) || 0);
  // On the last screen of the topic the line moves down, so that the last post is reached.
  const rest = posts.dataset.live ? Math.max(0, posts.getBoundingClientRect().bottom - innerHeight) : innerHeight;
  const number = numberOf(current(Math.max(start, Math.min(innerHeight - rest, start + scrollY))));
  if (!number) return;
  if (!range.matches(':focus-visible')) range.value = number;
  show(number);
}

// Returns to the place that scrolling.js has noted. With the margin, the browser's own jump to the post in the address ends there too.
export function restore() {
  const post = document.getElementById(history.state?.post);
  if (!post) return false;
  post.style.scrollMarginTop = `${history.state.top - parseFloat(getComputedStyle(document.documentElement).scrollPaddingTop)}px`;
  post.scrollIntoView();
  for (const event of ['pointerdown', 'keydown'])
    addEventListener(event, () => post.removeAttribute('style'), { once: true, capture: true });
  return true;
}

// --- Jumps -----------------------------------------------------------------------------------------------------------------

range?.addEventListener('input', () => show(Number(range.value)));
range?.addEventListener('change', () => {
  const post = shown().find(each => numberOf(each) === Number(range.value));
  if (post) go(post);
  else range.form.requestSubmit();
});
timeline?.addEventListener('click', event => {
  const link = event.target.closest('a[data-number]');
  if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return;
  const time = link.querySelector('time');
  const post = document.getElementById(link.hash.slice(1));
  if (!time && !post) return;
  event.preventDefault();
  if (!time) return go(post);
  // The reader's day, month or year, which can begin before or after that of the server.
  const [day, { format }] = [new Date(time.dateTime), time.dataset];
  goTo(new Date(day.getFullYear(), format.includes('M') ? day.getMonth() : 0, format.includes('d') ? day.getDate() : 1));
});
document.getElementById('date')?.form.addEventListener('submit', event => {
  event.preventDefault();
  goTo(new Date(`${event.target.elements.date.value}T00:00`));
});

// The browser would stop at the end of the posts that are loaded.
addEventListener('keydown', event => {
  const link = document.querySelector({ End: '#later :last-child', Home: '#earlier a' }[event.key]);
  if (!link || event.shiftKey || event.altKey || event.target.closest('form, dialog, .player, .popup')) return;
  event.preventDefault();
  link.click();
});

// Goes to the first post from this time on. Ids begin with their time (Uuid7.LowestAt).
function goTo(time) {
  const id = `${Math.max(0, time).toString(16).padStart(12, 0).replace(/.{8}/, '$&-')}-0000-0000-000000000000`;
  const all = shown();
  const post = all.find(each => at(each) > id);
  if (post && (post !== all[0] || numberOf(post) === 1)) go(post);
  else location.assign(`?after=${id}`);
}

function go(post) {
  if (timeline.matches(':popover-open')) timeline.hidePopover();
  post.scrollIntoView({ block: 'start' });
}

// --- Start -----------------------------------------------------------------------------------------------------------------

// Crawlers do not scroll, so they get the page as it is. If the script fails, the links still lead to other pages.
const { scrolling } = document.querySelector('.topic-bar').dataset;
const loadScrolling = () => import(scrolling).catch(() => {});

// The browser may jump to the target only later.
if (!restore() && !scrollY) target?.scrollIntoView();
if (scrollY) loadScrolling();
for (const event of ['scroll', 'wheel', 'touchmove', 'keydown']) addEventListener(event, loadScrolling, { once: true, passive: true });
for (const event of ['scroll', 'resize']) addEventListener(event, follow);
// As in scrolling.js.
addEventListener('visibilitychange', () => requestAnimationFrame(follow));
// Phones send only the second event. The first comes before the next page is asked for.
for (const event of ['beforeunload', 'visibilitychange']) addEventListener(event, report);
const observer = new MutationObserver(follow);
observer.observe(posts, { childList: true });
// The editor uncovers posts.
observer.observe(document.documentElement, { attributes: true });
follow();
