// The menus for the status, the assignee and the tags, above a topic and below a list. The page /triage has their choices, and saves them.

import { showPopup, wasOpen } from './popup.js';

/** @type {typeof import('./request.js')} */
const { request, refusalIn } = await import(`${document.querySelector('link[href^="/js/request.js"]')?.getAttribute('href')}`);

const bar = document.getElementById('selection-bar');
/** @type {typeof import('./selection.js') | null} */
const list = bar && (await import(`${bar.dataset.script}`));

const notes = /** @type {HTMLElement} */ (document.getElementById('triage'));
const status = /** @type {HTMLElement} */ (notes.firstElementChild);
const texts = /** @type {Record<string, string>} */ (notes.dataset);

// Milliseconds: without a key before the server is asked; for which "Saved" is shown; for the changes of a whole selection.
const pause = 120;
const shownFor = 4000;
const deadline = 30000;

/** @typedef {{ name: string, value: string, text: string }} Choice */
/** @typedef {{ buttons: HTMLButtonElement[], reason: string }} Choices The reason says why there are none. */

/**
 * @template {keyof HTMLElementTagNameMap} Name
 * @param {Name} name
 * @param {Partial<HTMLElementTagNameMap[Name]>} properties
 * @returns {HTMLElementTagNameMap[Name]}
 */
const make = (name, properties) => Object.assign(document.createElement(name), properties);

/** @param {Response} answer */
const pageOf = async answer => new DOMParser().parseFromString(await answer.text(), 'text/html');

/** @param {Document} page An error page, or that for signing in. */
const reasonIn = page => (page.querySelector('main .reason') ?? page.querySelector('h1'))?.textContent ?? texts.failed;

const menuButtons = () => /** @type {HTMLElement[]} */ ([...document.querySelectorAll('[data-menu]')]);

// --- Saving --------------------------------------------------------------------------------------------------------------

// People type faster than the board answers, so changes wait for each other, and the keys wait for nothing.
let saving = Promise.resolve();
let unsaved = 0;
let statusTimer = 0;

addEventListener('beforeunload', event => { if (unsaved > 0) event.preventDefault(); });

/**
 * A reason stays until it is closed, or until the same change succeeds. Its reader may be several rows further.
 * @param {string} address
 * @param {string | null} reason
 */
function showReason(address, reason) {
  for (const old of notes.querySelectorAll('div')) if (old.dataset.address === address) old.remove();
  if (!reason) return;
  const note = make('div', { className: 'notice' });
  note.dataset.address = address;
  const close = make('button', { className: 'quiet', textContent: texts.close, onclick: () => note.remove() });
  note.append(make('span', { role: 'alert', dir: 'auto', textContent: reason }), close);
  notes.append(note);
}

/** @param {string} text */
function showStatus(text) {
  clearTimeout(statusTimer);
  status.textContent = text;
  statusTimer = setTimeout(() => status.replaceChildren(), shownFor);
}

/** @param {Document} page A new copy of this page. */
function updateTopic(page) {
  // A stylesheet would be missing for a moment.
  const parts = '#topic-state > :not(link)';
  const focused = document.activeElement?.getAttribute('data-menu');
  for (const old of document.querySelectorAll(parts)) old.remove();
  document.getElementById('topic-state')?.append(...page.querySelectorAll(parts));
  menuButtons().find(button => button.dataset.menu === focused)?.focus({ preventScroll: true });
}

/**
 * @param {string} address
 * @param {string[]} topics
 * @param {string} subject Names the topic in a list.
 * @param {Choice} choice
 */
async function save(address, topics, subject, { name, value, text }) {
  const token = document.querySelector('[name=__RequestVerificationToken]')?.getAttribute('value') ?? '';
  const body = new URLSearchParams({ [name]: value, __RequestVerificationToken: token });
  // The form names the state that it wants, so it can be sent again. The load balancer does not do that when a node fails.
  const send = () => request(address, { method: 'POST', body, attempts: 3, deadline });
  let answer = await send();
  if (answer.status === 502 || answer.status === 504) answer = await send();
  let page = await pageOf(answer);
  const { pathname, searchParams } = new URL(answer.url);
  if (answer.redirected && pathname !== '/signin') {
    showReason(address, null);
    showStatus(searchParams.has('pending') ? texts.pending : texts.saved.replace('{0}', () => text));
  } else {
    showReason(address, subject + (refusalIn(page) ?? reasonIn(page)));
    if (topics.length === 1 || answer.redirected) return;
    // Some of the topics can have changed.
    answer = await request(location.href);
    page = await pageOf(answer);
  }
  // The list of a tag ends with its last topic.
  if (list && (answer.ok || answer.status === 404)) list.update(page, topics);
  else if (answer.ok) updateTopic(page);
}

// --- The menu ------------------------------------------------------------------------------------------------------------

/**
 * @param {string} address
 * @returns {Promise<Choices>}
 */
async function load(address) {
  const answer = await request(address);
  // Without the choices, the beginning of a name would be saved as a whole one.
  if (answer.status >= 429) throw new Error(`The choices were answered with status ${answer.status}.`);
  const page = await pageOf(answer);
  const buttons = /** @type {HTMLButtonElement[]} */ ([...page.querySelectorAll('#choices button')]);
  return { buttons, reason: page.getElementById('choices') ? texts.none : reasonIn(page) };
}

/** @param {HTMLButtonElement} button */
const choiceOf = ({ name, value, textContent }) => ({ name, value, text: textContent.trim() });

/**
 * A combobox. Enter chooses the marked entry. Tab does so too, and opens the next menu for the same topics.
 * @param {HTMLElement} button
 * @param {string[]} topics
 * @param {Element | null} origin Gets the focus back.
 */
function open(button, topics, origin) {
  const { menu = '', title } = button.dataset;
  const back = location.pathname + (list ? location.search : '');
  const address = `/triage?${new URLSearchParams([['menu', menu], ...topics.map(topic => ['selected', topic]), ['back', back]])}`;
  const subject = list && topics.length === 1 ? `${list.nameOf(topics)}: ` : '';
  const panel = make('div', { className: list ? 'triage above' : 'triage', role: 'dialog', ariaLabel: title, tabIndex: -1 });
  const field = make('input', { role: 'combobox', ariaLabel: title, ariaExpanded: 'true', ariaAutoComplete: 'list', dir: 'auto' });
  const options = make('div', { id: `choices-${menu}`, className: 'menu-choices', role: 'listbox', ariaLabel: title, tabIndex: -1 });
  const empty = make('p', { className: 'empty', role: 'status' });
  const hint = make('p', { id: `hint-${menu}`, className: 'hint', textContent: texts.hint });
  /** @type {HTMLButtonElement[]} The choices for the present text; empty until they are known. */
  let shown = [];
  let marked = -1;
  let timer = 0;

  /** @param {string} text */
  const choicesFor = text => load(`${address}&${new URLSearchParams({ q: text })}`);

  /** @param {number} place */
  function mark(place) {
    marked = shown[place] ? place : -1;
    for (const [i, option] of [...options.children].entries()) option.ariaSelected = `${i === marked}`;
    const entry = options.children[marked];
    if (!(entry instanceof HTMLElement)) return field.removeAttribute('aria-activedescendant');
    field.setAttribute('aria-activedescendant', entry.id);
    // Near an edge of the window, scrollIntoView would move the page too.
    options.scrollTop = entry.offsetTop - options.offsetTop - (options.clientHeight - entry.offsetHeight) / 2;
  }

  async function suggest() {
    const text = field.value.trim();
    /** @type {Choices} */
    const { buttons, reason } = await choicesFor(text).catch(() => ({ buttons: [], reason: texts.failed }));
    if (text !== field.value.trim()) return;
    shown = buttons;
    options.replaceChildren(...buttons.map((each, i) => {
      const option = make('div', { id: `${options.id}-${i}`, role: 'option', ariaCurrent: each.ariaCurrent });
      option.append(.../** @type {Element} */ (each.cloneNode(true)).children);
      option.addEventListener('click', () => {
        choose(each, '');
        close();
      });
      return option;
    }));
    empty.textContent = buttons.length ? '' : reason;
    mark(text ? 0 : -1);
  }

  /**
   * Without an entry, the best one for the text counts. If there is none, the board says what is wrong with the text.
   * @param {HTMLButtonElement | undefined} entry
   * @param {string} text
   */
  function choose(entry, text) {
    if (!entry && !text) return;
    unsaved++;
    saving = saving
      .then(async () => {
        const best = entry ?? (await choicesFor(text)).buttons[0];
        await save(address, topics, subject, best ? choiceOf(best) : { name: 'give', value: text, text });
      })
      .catch(() => showReason(address, subject + texts.failed))
      .finally(() => unsaved--);
  }

  function close() {
    clearTimeout(timer);
    panel.hidePopover();
    const same = menuButtons().find(each => each.dataset.menu === menu);
    const before = origin?.isConnected && origin !== document.body ? origin : same;
    /** @type {HTMLElement | undefined} */ (list?.place() ?? before)?.focus({ preventScroll: true });
  }

  field.addEventListener('input', () => {
    shown = [];
    mark(-1);
    clearTimeout(timer);
    timer = setTimeout(suggest, pause);
  });
  panel.addEventListener('keydown', event => {
    if (event.isComposing) return;
    const isNext = event.key === 'Tab' && !event.shiftKey;
    if (event.key === 'ArrowDown') mark((marked + 1) % shown.length);
    else if (event.key === 'ArrowUp') mark(marked > 0 ? marked - 1 : shown.length - 1);
    else if (['Enter', 'Tab', 'Escape'].includes(event.key)) {
      if (isNext || event.key === 'Enter') choose(shown[marked], field.value.trim());
      close();
      const next = menuButtons()[menuButtons().findIndex(each => each.dataset.menu === menu) + 1];
      if (isNext && next) open(next, topics, origin);
    } else return;
    event.preventDefault();
  });
  options.addEventListener('mousedown', event => event.preventDefault()); // the field keeps the focus
  Object.assign(field, { placeholder: texts.find, autocomplete: 'off', autocapitalize: 'none', spellcheck: false });
  field.setAttribute('aria-controls', options.id);
  field.setAttribute('aria-describedby', hint.id);
  panel.append(field, empty, options, hint);
  showPopup(panel, button);
  // After a tap, the keyboard of a phone would cover the choices.
  (wasTouched ? panel : field).focus({ preventScroll: true });
  void suggest();
}

let wasTouched = false;
document.addEventListener('click', event => {
  const button = /** @type {Element} */ (event.target).closest('[data-menu]');
  if (!(button instanceof HTMLElement) || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  wasTouched = event.pointerType === 'touch';
  const topics = list?.targets() ?? [`${button.dataset.topic}`];
  if (topics.length && !wasOpen(button)) open(button, topics, document.activeElement);
});

/** @type {{ actions: Record<string, () => void> }} */
const { actions } = await import(`${document.querySelector('script[src^="/js/keys.js"]')?.getAttribute('src')}`);
/** @param {Element | null | undefined} element */
const press = element => element instanceof HTMLElement && element.click();
for (const key of 'sat') actions[key] = () => press(document.querySelector(`[data-menu][aria-keyshortcuts=${key}]`));
actions.x = () => press(document.activeElement?.closest('.list > li')?.querySelector('.select-row'));
