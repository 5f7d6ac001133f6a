// Keyboard shortcuts. They are ignored in text fields, and users can disable them (WCAG 2.1.4) in the dialog that opens with the button in
// the footer.

const dialog = document.getElementById('keys');
const enabledBox = document.getElementById('keys-on');
const rows = 'article.post, .list > li, .hits > li';

function isOn() {
  try { return localStorage.getItem('keys') !== 'off'; } catch { return true; }
}

function show() {
  enabledBox.checked = isOn();
  dialog.showModal();
}

// --- Actions ---------------------------------------------------------------------------------------------------------------

function move(by) {
  const all = [...document.querySelectorAll(rows)];
  const at = all.indexOf(document.activeElement?.closest(rows));
  // Without a selected row, start with the first visible one.
  const next = at >= 0 ? all[at + by] : all.find(row => row.getBoundingClientRect().bottom > 0);
  if (!next) return;
  const focus = next.querySelector('a.title, h2 a:not(.author)') ?? next;
  if (focus === next) next.tabIndex = -1;
  focus.focus({ preventScroll: true });
  next.scrollIntoView({ block: 'nearest' });
}

function reply() {
  const post = document.activeElement?.closest('article.post');
  (post?.querySelector('a[data-reply]') ?? document.querySelector('#reply .answering a'))?.click();
}

// A link below the selected post, not one in its text.
const linkOf = name => document.activeElement?.closest('article.post')?.querySelector(`.post-foot ${name}`);

// These links open a text field after a moment. Letters typed until then must not start other actions.
let ignoredUntil = 0;
document.addEventListener('submit', () => { ignoredUntil = 0; });
function write(name) {
  const link = linkOf(name);
  if (!link) return;
  ignoredUntil = performance.now() + 1000;
  link.click();
}

// While text of a post is selected, quoting.js shows a button that quotes it.
function quote() {
  const button = document.querySelector('.quote-this:not([hidden])');
  if (button) button.click();
  else write('a[href*="quote="]');
}

function like() {
  const link = linkOf('.choose');
  if (link) import(link.dataset.script).then(({ send }) => send({ name: 'toggle', value: 'like' }, link));
}

function search() {
  const field = document.getElementById('q') ?? document.getElementById('find');
  if (field.checkVisibility()) field.focus();
  else go('/search');
}

// Goes through all unread posts of the board. Guests have none. Without a link there were none when the page was loaded; the browser stays
// on this page if there are still none.
function unread() {
  const link = document.getElementById('next-unread');
  if (link || !document.querySelector('.me')) return go(link?.href);
  import('/js/next-unread.js').then(({ look }) => look(), () => go('/unread'));
}

function go(address) {
  if (address) location.assign(address);
}

// triage.js adds its own.
export const actions = {
  j: () => move(1),
  k: () => move(-1),
  c: () => go(document.getElementById('new-topic')?.href),
  r: reply,
  q: quote,
  l: like,
  e: () => write('a[href$="#edit"]'), // see compose.js
  '/': search,
  u: unread,
  'g h': () => go('/'),
  '?': show,
};

// --- Keys ---------------------------------------------------------------------------------------------------------------

let before, since = 0;

document.addEventListener('keydown', event => {
  if (event.ctrlKey || event.metaKey || event.altKey || event.isComposing || event.defaultPrevented || dialog.open || !isOn()) return;
  if (event.timeStamp < ignoredUntil || (event.repeat && event.key !== 'j' && event.key !== 'k')) return;
  const typing = event.target.closest('input:not(.select-row), textarea, select, [contenteditable]');
  // A dialog that was just closed keeps the focus for a moment.
  if (typing && !dialog.contains(typing)) return;
  const two = `${before} ${event.key}`;
  const action = (event.timeStamp - since < 1000 && actions[two]) || actions[event.key];
  [before, since] = [event.key, event.timeStamp];
  if (!action) return;
  // Otherwise the key would be typed into the focused field.
  event.preventDefault();
  action();
});

enabledBox.addEventListener('change', () => {
  try { localStorage.setItem('keys', enabledBox.checked ? 'on' : 'off'); } catch { /* storage is not allowed */ }
});
document.getElementById('keys-close').addEventListener('click', () => dialog.close());
const open = document.getElementById('keys-open');
open.addEventListener('click', show);
