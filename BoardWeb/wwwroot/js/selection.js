// The cursor and the selection in a list of topics, for the menus of triage.js. Other scripts replace rows, so both are kept as ids.

const { counted, localTimes, replace } =
  await import(/** @type {HTMLScriptElement} */ (document.querySelector('script[src^="/js/board.js"]')).src);

const bar = /** @type {HTMLElement} */ (document.getElementById('selection-bar'));
const all = /** @type {HTMLInputElement} */ (bar.querySelector('input'));
const list = /** @type {HTMLElement} */ (document.querySelector('ul.topics'));

/** @type {Set<string>} */
const selected = new Set();
let cursor = '';

/** @param {Element} row */
const topicOf = row => row.id.slice('t-'.length);
/** @param {string} topic */
const rowOf = topic => document.getElementById(`t-${topic}`);
/** @param {string} topic */
const titleOf = topic => rowOf(topic)?.querySelector('.title')?.textContent ?? '';

/** The selected topics, or else the one under the cursor. */
export const targets = () => (selected.size ? [...selected] : [cursor].filter(Boolean));

/** @param {string[]} topics */
export const nameOf = topics => (topics.length > 1 ? counted(bar.dataset.counted, topics.length) : titleOf(topics[0]));

/** Where the keys j and k go on. */
export const place = () => rowOf(cursor || targets()[0])?.querySelector('.title');

/** @param {Element} row */
function checkboxOf(row) {
  const ariaLabel = bar.dataset.select?.replace('{0}', () => titleOf(topicOf(row)));
  const box = Object.assign(document.createElement('input'), { type: 'checkbox', className: 'select-row', ariaLabel });
  row.prepend(box);
  return box;
}

function show() {
  for (const topic of selected) if (!rowOf(topic)) selected.delete(topic);
  if (!rowOf(cursor)) cursor = '';
  for (const row of list.children) {
    const box = /** @type {HTMLInputElement} */ (row.querySelector('.select-row') ?? checkboxOf(row));
    box.checked = selected.has(topicOf(row));
    row.classList.toggle('cursor', topicOf(row) === cursor);
  }
  all.checked = selected.size > 0;
  all.indeterminate = all.checked && selected.size < list.children.length;
  bar.querySelector('b')?.replaceChildren(selected.size ? counted(bar.dataset.counted, selected.size) : titleOf(cursor));
  const only = new URLSearchParams(targets().map(topic => ['only', topic]));
  bar.querySelector('a')?.setAttribute('href', `/moderation/select?all=true&${only}`);
}

// A topic that no longer belongs in the list stays while it has the cursor or is selected. Otherwise the next key would change another one.
function dropFinished() {
  for (const row of list.querySelectorAll('.finished')) if (topicOf(row) !== cursor && !selected.has(topicOf(row))) row.remove();
}

/**
 * Shows what has become of these topics. All rows keep their order, and those that have moved up from the next page come last.
 * @param {Document} page A new copy of this page.
 * @param {string[]} topics
 */
export function update(page, topics) {
  const fresh = [...page.querySelectorAll('ul.topics > li')];
  const further = fresh.slice(fresh.findLastIndex(row => document.getElementById(row.id)) + 1);
  for (const row of fresh) localTimes(row);
  for (const topic of topics) {
    const [old, row] = [rowOf(topic), fresh.find(each => topicOf(each) === topic)];
    if (old && row) replace(old, row);
    else old?.classList.add('finished');
  }
  list.append(...further);
  for (const selector of ['main .tabs', 'main .pages'])
    document.querySelector(selector)?.replaceWith(...[...page.querySelectorAll(selector)].slice(0, 1));
  dropFinished();
}

list.addEventListener('focusin', ({ target }) => {
  const row = /** @type {Element} */ (target).closest('li');
  if (row) cursor = topicOf(row);
  show();
});
// Not when the focus moves, because a row would slide away under a pressed mouse button.
list.addEventListener('keyup', dropFinished);
list.addEventListener('click', event => {
  const box = /** @type {HTMLInputElement} */ (event.target);
  if (!box.matches('.select-row')) return;
  const topic = topicOf(/** @type {Element} */ (box.parentElement));
  if (box.checked) selected.add(topic);
  else selected.delete(topic);
  // A finger has no other way to put the bar away.
  if (event.detail > 0 && !box.checked) cursor = '';
  dropFinished();
  show();
});
all.addEventListener('change', () => {
  selected.clear();
  cursor = '';
  dropFinished();
  if (all.checked) for (const row of list.children) selected.add(topicOf(row));
  show();
});
new MutationObserver(show).observe(list, { childList: true });
show();
