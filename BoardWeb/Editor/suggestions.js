// Suggests people, channels and emoji at the caret.

import { make } from './elements.js';
import { emoji } from './markdown/index.js';

/** @import { Host } from './main.js' */

/**
 * @typedef {object} Field
 * @property {HTMLElement} element It gets the event "input" or "caret" after a change.
 * @property {() => string} before The text before the caret.
 * @property {(length: number, markdown: string) => void} complete Replaces so many characters before the caret, and adds a space.
 * @property {() => { left: number, top: number, bottom: number }} [caret] In the window.
 */

/** These find the sign and the begin of a name before the caret. Scripts without spaces need none before a mention. */
export const inPost = /(?:^|[\s("'>\u3001-\u9fff])([@＠#:])([\p{L}\p{N}._-]{0,30})$/u;
export const inPage = /(?:^|\s)([#:])([\p{L}\p{N}._-]{0,30})$/u;
export const inRecipients = /(?:^|,)\s*()([^\s,][^,]{0,30})$/;

/** @param {string} name */
export const mention = name => (/^(?![._-])[\p{L}\p{N}._~-]*[\p{L}\p{N}]$/u.test(name) ? `@${name}` : `@"${name}"`);

/** @type {(text: HTMLTextAreaElement | HTMLInputElement, insert: Host['insert']) => Field} */
export const fieldOf = (text, insert) => ({
  element: text,
  before: () => text.value.slice(0, text.selectionStart ?? 0),
  complete: (length, value) => insert(text, `${value} `, (text.selectionStart ?? 0) - length),
});

/** @type {Promise<{ name: string, title: string }[]> | undefined} */
let channels;

/**
 * @param {Host['request']} request
 * @param {string} sign
 * @param {string} begin
 * @returns {Promise<string[][]>} For each suggestion, the text to insert and its name.
 */
async function find(request, sign, begin) {
  const low = begin.toLowerCase();
  // Neither ":D" nor the end of "10 :30" means a name.
  if (sign === ':')
    return Object.entries(/^[a-z]{2}/.test(begin) ? emoji : {}).filter(([name]) => name.startsWith(low))
      .sort(([a], [b]) => a.length - b.length).map(([name, character]) => [character, `${character} ${name}`]);
  if (sign === '#') {
    channels ??= request('/write/channels').then(answer => answer.json());
    return (await channels).filter(each => `${each.name} ${each.title}`.toLowerCase().includes(low))
      .map(each => [`[#${each.title.replace(/[\\[\]]/g, '\\$&')}](/c/${each.name})`, each.title]);
  }
  // For a list of recipients, the authors on the page are already there, or have left.
  const here = sign ? [...document.querySelectorAll('.post .author')].map(link => link.textContent ?? '') : [];
  /** @type {string[]} */
  const all = begin ? await (await request(`/write/people?q=${encodeURIComponent(begin)}`)).json() : [];
  return [...new Set([...here.reverse().filter(name => name.toLowerCase().startsWith(low)), ...all])]
    .map(name => [sign ? mention(name) : `${name},`, name]);
}

/**
 * "@" suggests people, first those on the page; "#" suggests channels. Fields for recipients need no sign.
 * @param {Host} host
 * @param {Field} field
 * @param {HTMLElement} list
 * @param {RegExp} pattern
 */
export function suggest({ request, suggestions }, field, list, pattern) {
  const text = field.element;
  const count = make('span', { className: 'sr', role: 'status' });
  list.after(count);
  let before = '';
  let length = 0;
  let asked = 0;
  /** @type {Element | null | undefined} */
  let chosen;

  const close = () => {
    asked++;
    list.hidden = true;
    text.removeAttribute('aria-activedescendant');
  };
  /** @param {Element | null} item */
  const choose = item => {
    chosen?.removeAttribute('aria-selected');
    chosen = item;
    if (!item) return;
    item.ariaSelected = 'true';
    item.scrollIntoView({ block: 'nearest' });
    text.setAttribute('aria-activedescendant', item.id);
  };
  /** @param {Element | null} [item] */
  const accept = item => {
    if (item && field.before() === before) field.complete(length, item.getAttribute('data-value') ?? '');
    close();
  };

  async function update() {
    if (document.activeElement !== text) return;
    const now = field.before();
    if (now === before) return;
    before = now;
    const [, sign, begin] = pattern.exec(before) ?? [];
    close();
    // "#123" means an issue.
    if (begin === undefined || (sign === '#' && !/\D/.test(begin))) return;
    const question = asked;
    const names = await find(request, sign, begin).catch(() => []);
    if (question !== asked || !names.length) return;
    length = begin.length + sign.length;
    list.replaceChildren(...names.slice(0, 8).map(([value, name], i) => {
      const item = make('li', { textContent: name, id: `${list.id}-${i}`, role: 'option' });
      item.dataset.value = value;
      return item;
    }));
    list.hidden = false;
    if (list.closest('.compose')) place(list, field.caret?.() ?? text.getBoundingClientRect());
    count.textContent = `${suggestions}: ${list.children.length}`;
    choose(list.firstElementChild);
  }

  /** @type {Record<string, () => void>} */
  const actions = {
    ArrowDown: () => choose(chosen?.nextElementSibling ?? list.firstElementChild),
    ArrowUp: () => choose(chosen?.previousElementSibling ?? list.lastElementChild),
    Enter: () => accept(chosen),
    Tab: () => accept(chosen),
    Escape: close,
  };
  text.addEventListener('keydown', event => {
    // Safari sends the key that confirms a composed word after its end, with this code.
    if (list.hidden || event.defaultPrevented || event.isComposing || event.keyCode === 229 || !Object.hasOwn(actions, event.key)) return;
    event.preventDefault();
    event.stopImmediatePropagation();
    actions[event.key]();
  }, true);
  text.addEventListener('input', update);
  text.addEventListener('caret', update);
  text.addEventListener('blur', close);
  // The field keeps the focus.
  list.addEventListener('pointerdown', event => {
    event.preventDefault();
    const item = /** @type {Element} */ (event.target).closest('li');
    if (item && document.activeElement === text) accept(item);
  });
  text.setAttribute('aria-autocomplete', 'list');
  text.setAttribute('aria-controls', list.id);
  // The author may have typed while this script was loading.
  void update();
}

/**
 * Puts the list below the caret, or above if there is no room.
 * @param {HTMLElement} list
 * @param {ReturnType<NonNullable<Field['caret']>>} at
 */
function place(list, at) {
  const end = visualViewport ? visualViewport.offsetTop + visualViewport.height : innerHeight;
  const left = document.dir === 'rtl' ? at.left - list.offsetWidth : at.left;
  list.style.left = `${Math.max(0, Math.min(left, document.documentElement.clientWidth - list.offsetWidth))}px`;
  list.style.top = `${Math.max(0, at.bottom + list.offsetHeight < end ? at.bottom : at.top - list.offsetHeight)}px`;
}
