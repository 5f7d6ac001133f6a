// Long topics: shows the position while the reader scrolls, jumps without loading the page again, and adds earlier and later posts to it.

const posts = document.getElementById('posts');
const timeline = document.getElementById('timeline');
const range = timeline.querySelector('[type=range]');
const places = document.querySelectorAll('.position');
const numberOf = post => Number(post.querySelector('.post-head')?.dataset.number); // NaN for posts that were moved away
let total = Number(range.max);

// Where a post begins after a jump, in pixels: below the header, with the end of the post before it.
const start = 150;

function show(number) {
  for (const place of places) {
    place.querySelector('b').textContent = number;
    place.querySelector('span').textContent = total;
  }
  let current;
  for (const link of timeline.querySelectorAll('a[data-number]')) {
    link.removeAttribute('aria-current');
    if (Number(link.dataset.number) <= number) current = link;
  }
  current?.setAttribute('aria-current', 'true');
}

// The line at which a post counts as read moves down with the reader, so that the first and the last post are reached.
function follow() {
  const { top, height } = posts.getBoundingClientRect();
  const progress = Math.min(1, Math.max(0, (start - top) / Math.max(1, height - innerHeight + start)));
  const line = start + (innerHeight - start) * progress;
  const all = [...posts.querySelectorAll('article.post')];
  const post = all.findLast(each => each.getBoundingClientRect().top < line) ?? all[0];
  if (!post || !numberOf(post)) return;
  range.value = numberOf(post);
  show(numberOf(post));
}

// --- Jumps -----------------------------------------------------------------------------------------------------------------

range.addEventListener('input', () => show(Number(range.value)));
range.addEventListener('change', () => {
  const post = [...posts.querySelectorAll('article.post')].find(each => numberOf(each) === Number(range.value));
  if (post) go(post);
  else range.form.requestSubmit();
});
timeline.addEventListener('click', event => {
  const link = event.target.closest('a[data-number]');
  if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return;
  const time = link.querySelector('time');
  const post = document.getElementById(link.hash.slice(1));
  if (!time && !post) return;
  event.preventDefault();
  if (!time) return go(post);
  // The reader's day, month or year, which can begin before or after that of the server.
  const [at, { format }] = [new Date(time.dateTime), time.dataset];
  goTo(new Date(at.getFullYear(), format.includes('M') ? at.getMonth() : 0, format.includes('d') ? at.getDate() : 1));
});
document.getElementById('date')?.form.addEventListener('submit', event => {
  event.preventDefault();
  goTo(new Date(`${event.target.elements.date.value}T00:00`));
});

// Goes to the first post from this time on. Ids begin with their time (Uuid7.LowestAt).
function goTo(time) {
  const id = `${Math.max(0, time).toString(16).padStart(12, 0).replace(/.{8}/, '$&-')}-0000-0000-000000000000`;
  const all = [...posts.querySelectorAll('article.post')];
  const post = all.find(each => (each.dataset.at ?? each.dataset.id) > id);
  if (post && (post !== all[0] || numberOf(post) === 1)) go(post);
  else location.assign(`?after=${id}`);
}

function go(post) {
  if (timeline.matches(':popover-open')) timeline.hidePopover();
  post.scrollIntoView({ block: 'start' });
}

// --- Further pages ---------------------------------------------------------------------------------------------------------

document.addEventListener('click', async event => {
  const link = event.target.closest('#earlier [rel~=prev], #later [rel=next]');
  if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  try {
    const { request = fetch } = await import(document.querySelector('script[src^="/js/board.js"]').src);
    const answer = await request(link.href);
    const page = new DOMParser().parseFromString(await answer.text(), 'text/html');
    add(link, [...page.getElementById('posts').children], page);
  } catch {
    location.assign(link.href);
  }
});

function add(link, more, page) {
  const fresh = more.filter(each => !document.getElementById(each.id) && each.matches('article.post'));
  const isLater = link.rel === 'next';
  const first = posts.firstElementChild;
  const top = first.getBoundingClientRect().top;
  if (isLater) posts.append(...fresh);
  else posts.prepend(...fresh);
  const links = link.closest('nav');
  const further = page.getElementById(links.id);
  if (further) links.replaceWith(further);
  else links.remove();
  if (isLater) {
    Object.assign(posts.dataset, page.getElementById('posts').dataset);
    const [unread, next] = [document, page].map(each => each.getElementById('next-unread'));
    if (next && unread) unread.href = next.href;
    else unread?.parentElement.remove();
  } else {
    scrollBy(0, first.getBoundingClientRect().top - top);
  }
  document.dispatchEvent(new Event('more-posts')); // see board.js
  (isLater ? fresh[0] : first).querySelector('a').focus({ preventScroll: true });
}

// --- New and changed posts ---------------------------------------------------------------------------------------------------

new MutationObserver(() => {
  const last = numberOf(posts.lastElementChild);
  if (last > total) range.max = total = last;
  follow();
}).observe(posts, { childList: true });

let waits = false;
addEventListener('scroll', () => {
  if (waits) return;
  waits = true;
  requestAnimationFrame(() => {
    waits = false;
    follow();
  });
}, { passive: true });
follow();
