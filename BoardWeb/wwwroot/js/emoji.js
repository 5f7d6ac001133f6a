// The emoji picker of a form for writing. The editor loads it.

import { showPopup, wasOpen } from './popup.js';

/** @type {typeof import('./request.js')} */
const { request } = await import(/** @type {HTMLScriptElement} */ (document.querySelector('script[src^="/js/board.js"]')).src);

/** The number of emoji in a row; see popup.css. One row has those that this browser has used last. */
const columns = 8;

/** @param {string} language */
const listOf = language => request(`/emoji/${language}.txt`).then(answer => (answer.ok ? answer.text() : Promise.reject()));

/** @param {string} text */
const folded = text => text.normalize('NFD').replace(/\p{M}/gu, '').toLowerCase();

/** @type {string[][] | undefined} See scripts/make-emoji. */
let lines;

/**
 * @param {string} [used]
 * @returns {string[]}
 */
function recent(used) {
  try {
    const all = [...new Set([used ?? '', ...(localStorage.getItem('emoji') ?? '').split(' ')])].filter(Boolean).slice(0, columns);
    if (used) localStorage.setItem('emoji', all.join(' '));
    return all;
  } catch {
    return []; // storage is not allowed
  }
}

/** @param {string[]} line */
function elementOf([emoji, name]) {
  return name
    ? Object.assign(document.createElement('button'), { type: 'button', textContent: emoji, title: name, ariaLabel: name, tabIndex: -1 })
    : Object.assign(document.createElement('p'), { textContent: emoji });
}

/**
 * Emoji whose name has the words come before those that only have them among their further words.
 * @param {string[][]} all
 * @param {string} query
 */
function matching(all, query) {
  const words = folded(query).split(/[\s:_]+/).filter(Boolean);
  if (!words.length) return [...recent().flatMap(emoji => all.filter(line => line[0] === emoji)), ...all];
  /** @param {number} fields */
  const within = fields => all.filter(line => line[1] && words.every(word => folded(line.slice(1, fields).join(' ')).includes(word)));
  return [...new Set([...within(2), ...within(3)])];
}

/**
 * @param {HTMLElement} button
 * @param {(emoji: string) => void} choose
 */
export async function pickEmoji(button, choose) {
  if (wasOpen(button)) return;
  lines ??= (await listOf(document.documentElement.lang.split('-')[0]).catch(() => listOf('en')))
    .trim().split('\n').map(line => line.split('\t'));
  const all = lines;
  const panel = Object.assign(document.createElement('div'), { className: 'emoji', role: 'dialog', ariaLabel: button.title });
  const search = Object.assign(document.createElement('input'), { type: 'search', placeholder: button.title, ariaLabel: button.title });
  const grid = document.createElement('div');
  const show = () => {
    grid.replaceChildren(...matching(all, search.value).map(elementOf));
    grid.scrollTop = 0;
    grid.querySelector('button')?.setAttribute('tabindex', '0');
  };
  search.addEventListener('input', show);
  grid.addEventListener('click', ({ target }) => {
    if (!(target instanceof HTMLButtonElement)) return;
    panel.hidePopover();
    choose(recent(target.textContent)[0] ?? target.textContent);
  });
  panel.addEventListener('keydown', event => {
    const buttons = [...grid.querySelectorAll('button')];
    const right = document.dir === 'rtl' ? -1 : 1;
    const by = { ArrowDown: columns, ArrowUp: -columns, ArrowRight: right, ArrowLeft: -right }[event.key];
    if (event.isComposing) return;
    if (event.target !== search && by) {
      const next = buttons.indexOf(/** @type {HTMLButtonElement} */ (event.target)) + by;
      (next < 0 ? search : buttons[next])?.focus();
    } else if (event.target === search && event.key === 'ArrowDown') buttons[0]?.focus();
    else if (event.target === search && event.key === 'Enter') buttons[0]?.click();
    else return;
    event.preventDefault();
  });
  panel.append(search, grid);
  show();
  showPopup(panel, button);
  search.focus({ preventScroll: true });
}
