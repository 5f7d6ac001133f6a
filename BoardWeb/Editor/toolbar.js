// The buttons above the text, with their menus and dialogs.

import { make, part } from './elements.js';
import { addressOf } from './markdown/index.js';

/** @import { Surface, Words } from './main.js' */

/** @type {Record<string, string[]>} */
const menus = {
  Style: ['Paragraph', 'Heading', 'Subheading', 'Quote', 'CodeBlock'],
  More: ['Numbers', 'Tasks', 'Table', 'Strike', 'Code', 'Spoiler', 'Details', 'Rule'],
  Cells: ['AddRow', 'AddColumn', 'DeleteRow', 'DeleteColumn', 'DeleteTable'],
};

/** One of these gets a button while the caret is in its part of the text. */
const local = ['Description', 'Language', 'Cells', 'Done', 'Summary'];

/** @type {Record<string, string>} The tools that ask for a value, with the word for it. */
const questions = { Link: 'Address', Description: 'Description', Language: 'Language', Summary: 'Summary', Details: 'Summary' };

/** @type {typeof import('/js/popup.js') | undefined} */
let popups;
let failures = 0;

/** Writing works without them. A browser does not ask again for an address whose import has failed. */
export async function loadPopups() {
  const address = failures ? `/js/popup.js#${failures}` : '/js/popup.js';
  popups ??= await import(address).catch(() => void failures++);
}

/**
 * People leave out "https://" and "mailto:". Null if the board would make no link.
 * @param {string} typed
 */
function linkOf(typed) {
  if (/^[^\s@/:]+@[^\s@/]+$/.test(typed)) return addressOf(`mailto:${typed}`);
  if (/^[^\s/:#.]+\.[^\s/:]+(:\d+)?(\/|$)/.test(typed)) return addressOf(`https://${typed}`);
  return /^([/#]|\w+:)/.test(typed) ? addressOf(typed) : null;
}

/**
 * @param {HTMLElement} bar
 * @param {Words} words
 * @param {() => Surface} surface The one in use.
 */
export function toolbar(bar, words, surface) {
  const extra = make('button', { type: 'button', className: 'quiet local', tabIndex: -1, hidden: true });
  /** @param {string} tool */
  const buttonOf = tool => part(bar, `[data-tool=${tool}]`) ?? part(bar, '[data-tool=More]');
  buttonOf('Markdown').before(extra);
  followArrows(bar);

  /** @param {string} name */
  function showMenu(name) {
    const [button, formats] = [buttonOf(name), surface().formats()];
    const menu = make('div', { className: 'more', role: 'menu', ariaLabel: button.ariaLabel ?? button.textContent });
    const items = menus[name].map(tool => make('button', {
      type: 'button',
      textContent: words[tool],
      ...(tool in formats ? { role: 'menuitemcheckbox', ariaChecked: 'true' } : { role: 'menuitem' }),
      onclick() {
        menu.hidePopover();
        surface().focus();
        use(tool);
      },
    }));
    menu.addEventListener('keydown', event => {
      const by = { ArrowDown: 1, ArrowUp: -1 }[event.key];
      if (by) items.at((items.indexOf(/** @type {HTMLButtonElement} */ (event.target)) + by) % items.length)?.focus();
      else if (event.key === 'Tab' || event.key === 'Escape') {
        menu.hidePopover();
        surface().focus();
      } else return;
      event.preventDefault();
    });
    menu.append(...items);
    popups?.showPopup(menu, button);
    items[0].focus({ preventScroll: true });
  }

  /**
   * What was entered also counts if the author goes on with a click elsewhere. Only Escape drops it.
   * @param {string} tool
   */
  function ask(tool) {
    const [isLink, value] = [tool === 'Link', surface().formats()[tool] ?? ''];
    const panel = make('div', { className: 'ask', role: 'dialog', ariaLabel: words[tool] });
    const field = make('input', { value, ...(isLink ? { dir: 'ltr', inputMode: 'url', autocapitalize: 'none' } : { dir: 'auto' }) });
    const label = make('label', { textContent: words[questions[tool]] });
    const fault = make('span', { className: 'fault', role: 'alert' });
    const entered = () => (isLink && field.value.trim() ? linkOf(field.value.trim()) : field.value.trim());
    const open = new AbortController();
    /** @param {string | null} result */
    const close = result => {
      open.abort();
      panel.hidePopover();
      surface().focus();
      if (result !== null) surface().use(tool, result);
    };
    const apply = () => (entered() === null ? fault.replaceChildren(words.BadAddress) : close(entered()));
    label.append(field);
    panel.append(label, fault, make('button', { textContent: words.Apply, onclick: apply }));
    if (isLink && value) panel.append(' ', make('button', { className: 'quiet', textContent: words.Unlink, onclick: () => close('') }));
    panel.addEventListener('keydown', event => {
      if (event.isComposing || event.keyCode === 229) return;
      if (event.key === 'Escape') close(null);
      else if (event.key === 'Enter' && event.target === field) apply();
      else return;
      event.preventDefault();
    });
    popups?.showPopup(panel, buttonOf(tool));
    field.focus({ preventScroll: true });
    field.select();
    if (isLink) import('/js/suggest.js').then(({ pickInDialog }) => pickInDialog(field, words.Topics, close)).catch(() => {});
    for (const type of ['pointerdown', 'focusin'])
      document.addEventListener(type, ({ target }) => {
        if (!panel.contains(/** @type {Node} */ (target))) close(field.value === value ? null : entered());
      }, { capture: true, signal: open.signal });
  }

  /** @param {string} tool */
  function use(tool) {
    const button = buttonOf(tool);
    const { script } = button.dataset;
    /** @type {(how: string) => (value: string) => void} */
    const insert = how => value => {
      surface().focus();
      surface().use(how, value);
    };
    if (popups?.wasOpen(button)) return;
    if (!popups && (tool in menus || tool in questions)) void loadPopups().then(() => popups && use(tool));
    else if (tool in menus) showMenu(tool);
    else if (tool in questions) ask(tool);
    else if (script) import(script).then(({ open }) => open(button, insert('Insert'))).catch(() => {});
    else if (tool !== 'Emoji') surface().use(tool);
    else import('/js/emoji.js').then(({ pickEmoji }) => pickEmoji(button, insert(tool))).catch(() => {});
  }

  function update() {
    const formats = surface().formats();
    for (const tool of ['Bold', 'Italic', 'Link', 'List']) buttonOf(tool).ariaPressed = `${tool in formats}`;
    buttonOf('Style').textContent = words[menus.Style.find(tool => tool in formats) ?? 'Paragraph'];
    const tool = local.find(name => name in formats) ?? '';
    extra.dataset.tool = tool;
    extra.hidden = !tool;
    extra.textContent = words[tool === 'Cells' ? 'Table' : tool] ?? '';
    extra.ariaHasPopup = tool === 'Cells' ? 'menu' : null;
    extra.ariaPressed = tool === 'Done' ? formats.Done : null;
  }

  return { use, update };
}

/**
 * The bar is one stop for the Tab key; the arrow keys lead to the other tools.
 * @param {HTMLElement} bar
 */
function followArrows(bar) {
  bar.addEventListener('keydown', event => {
    const right = document.dir === 'rtl' ? -1 : 1;
    const by = { ArrowRight: right, ArrowLeft: -right }[event.key];
    if (!by || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    const all = [...bar.querySelectorAll('button')].filter(button => !button.hidden);
    const next = all.at((all.indexOf(/** @type {HTMLButtonElement} */ (event.target)) + by) % all.length);
    next?.focus();
  });
  const first = part(bar, 'button');
  bar.addEventListener('focusin', ({ target }) => { first.tabIndex = target === first ? 0 : -1; });
  bar.addEventListener('focusout', () => { first.tabIndex = 0; });
}
