// Suggests topics while somebody types a search or the title of a new topic, or picks a topic. board.js loads this when such a field is
// used.

/** @type {typeof import('./request.js')} */
const { request } = await import(/** @type {HTMLScriptElement} */ (document.querySelector('script[src^="/js/board.js"]')).src);

/** @typedef {{ url: string, title: string, channel: string }} Topic The title is safe HTML. */

/** Milliseconds without a key before the server is asked. */
const pause = 250;

/**
 * @template {keyof HTMLElementTagNameMap} Name
 * @param {Name} name
 * @param {Partial<HTMLElementTagNameMap[Name]>} properties
 */
const make = (name, properties) => Object.assign(document.createElement(name), properties);

/** @param {Topic} topic */
function linkTo({ url, title, channel }) {
  const link = make('a', { href: url, dir: 'auto', tabIndex: -1 });
  link.append(make('span', { innerHTML: title }), ' ', make('small', { className: 'meta', textContent: channel }));
  return link;
}

/** @type {(field: HTMLInputElement, added: HTMLElement) => void} Within a label, it would become a part of the field's name. */
const addBeside = (field, added) => (field.closest('label') ?? field).parentElement?.append(added);

/**
 * Shows the topics for the text of a field after each pause, and tells screen readers their number.
 * @param {HTMLInputElement} field
 * @param {string} parameter
 * @param {(topics: Topic[]) => void} show
 * @returns {() => void} Drops the answer that is on its way.
 */
function follow(field, parameter, show) {
  const status = make('span', { className: 'sr', role: 'status' });
  let timer = 0;
  let asking = new AbortController();
  const stop = () => {
    clearTimeout(timer);
    asking.abort();
  };
  const ask = async () => {
    asking = new AbortController();
    const { signal } = asking;
    const address = `/search/suggestions?${new URLSearchParams({ [parameter]: field.value })}`;
    // After an error the field works as it does without suggestions.
    const topics = field.value.trim().length < 2
      ? []
      : await request(address, { signal }).then(answer => (answer.ok ? answer.json() : [])).catch(() => []);
    if (signal.aborted) return;
    show(topics);
    status.textContent = topics.length ? `${field.dataset.suggest}: ${topics.length}` : '';
  };
  const askSoon = () => {
    stop();
    timer = setTimeout(ask, pause);
  };
  addBeside(field, status);
  field.addEventListener('input', askSoon);
  // Somebody may have typed while this script was loading.
  if (field.value !== field.defaultValue) askSoon();
  return stop;
}

/**
 * Makes a field a combobox. Enter keeps its meaning, unless a topic was chosen with the arrow keys.
 * @param {HTMLInputElement} field With an id, and with the name of the list in `data-suggest`.
 * @param {(address: string, option: HTMLElement) => void} [pick] Gets the chosen topic. Without it, the topic opens.
 */
function suggest(field, pick) {
  const list = make('div', { id: `${field.id}-topics`, className: 'names', role: 'listbox', hidden: true });
  /** @type {HTMLAnchorElement[]} */
  let options = [];
  let chosen = -1;
  /** @param {number} place -1 for none. */
  const choose = place => {
    options[chosen]?.removeAttribute('aria-selected');
    chosen = place;
    const option = options[place];
    option?.setAttribute('aria-selected', 'true');
    option?.scrollIntoView({ block: 'nearest' });
    if (option) field.setAttribute('aria-activedescendant', option.id);
    else field.removeAttribute('aria-activedescendant');
  };
  /** @param {boolean} isOpen */
  const open = isOpen => {
    choose(-1);
    list.hidden = !isOpen;
    field.ariaExpanded = `${isOpen}`;
  };
  const stop = follow(field, pick ? 'pick' : 'q', topics => {
    options = topics.filter(topic => topic.url !== field.dataset.picksFor)
      .map((topic, i) => Object.assign(linkTo(topic), { id: `${list.id}-${i}`, role: 'option' }));
    list.replaceChildren(...options);
    open(options.length > 0 && document.activeElement === field);
  });
  const close = () => {
    stop();
    open(false);
  };
  field.addEventListener('keydown', event => {
    if (event.isComposing) return;
    if (options.length && (event.key === 'ArrowDown' || event.key === 'ArrowUp')) {
      if (list.hidden) open(true);
      // The typed text is one more place in the circle.
      const places = options.length + 1;
      choose(((chosen + 1 + (event.key === 'ArrowDown' ? 1 : places - 1)) % places) - 1);
    } else if (event.key === 'Enter' && chosen >= 0) options[chosen].click();
    else if (event.key === 'Escape' && !list.hidden) close();
    else return;
    event.preventDefault();
    event.stopPropagation();
  });
  list.addEventListener('click', event => {
    const option = /** @type {Element} */ (event.target).closest('a');
    if (!pick || !option) return;
    event.preventDefault();
    close();
    pick(option.pathname, option);
  });
  field.addEventListener('input', () => choose(-1));
  field.addEventListener('blur', close);
  field.form?.addEventListener('submit', close);
  list.addEventListener('mousedown', event => event.preventDefault()); // the field keeps the focus
  list.ariaLabel = field.dataset.suggest ?? '';
  Object.assign(field, { role: 'combobox', autocomplete: 'off', ariaAutoComplete: 'list', ariaExpanded: 'false' });
  field.setAttribute('aria-controls', list.id);
  addBeside(field, list);
}

/**
 * Lets a field of a dialog offer topics.
 * @param {HTMLInputElement} field
 * @param {string} name Of the list.
 * @param {(address: string) => void} pick
 */
export function pickInDialog(field, name, pick) {
  field.id = 'link-address';
  field.dataset.suggest = name;
  suggest(field, pick);
}

/**
 * Lists similar topics below a title. They open in new tabs, so that the form stays.
 * @param {HTMLInputElement} field
 * @param {HTMLElement} box
 */
function listSimilar(field, box) {
  // Tab leads from the title to the text, and the way back passes the links.
  const setOrder = () => {
    for (const link of box.querySelectorAll('a')) link.tabIndex = document.activeElement === field ? -1 : 0;
  };
  follow(field, 'title', topics => {
    const rows = topics.map(topic => {
      const row = make('li', {});
      row.append(Object.assign(linkTo(topic), { target: '_blank' }));
      return row;
    });
    box.querySelector('ul')?.replaceChildren(...rows);
    box.hidden = rows.length === 0;
    setOrder();
  });
  field.addEventListener('focus', setOrder);
  field.addEventListener('blur', setOrder);
}

/**
 * The field of Pages/Shared/_TopicPicker.cshtml gets the address of the chosen topic, and its hint the title.
 * @param {HTMLInputElement} field
 * @param {Element} picker
 */
function pickInForm(field, picker) {
  const hint = /** @type {HTMLElement} */ (picker.querySelector('.hint'));
  const [...usual] = hint.childNodes;
  // A topic that the server has offered would count instead of the field.
  const dropOffers = () => picker.querySelector('[role=radiogroup]')?.remove();
  suggest(field, (address, option) => {
    field.value = address;
    hint.replaceChildren(make('b', { dir: 'auto', textContent: option.firstChild?.textContent ?? '' }), ' ', option.lastChild ?? '');
    dropOffers();
  });
  field.addEventListener('input', () => {
    hint.replaceChildren(...usual);
    dropOffers();
  });
}

for (const field of document.querySelectorAll('input')) {
  if (!field.dataset.suggest) continue;
  const [box, picker] = [document.getElementById('similar'), field.closest('.picker')];
  if (field.type === 'search') suggest(field);
  else if (picker) pickInForm(field, picker);
  else if (box) listSimilar(field, box);
}
