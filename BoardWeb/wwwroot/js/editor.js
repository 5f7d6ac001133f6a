// The tools of a form for writing: formatting, uploads, suggestions and preview. compose.js loads them when somebody begins to write.

/** @typedef {HTMLTextAreaElement | HTMLInputElement} Field */

/**
 * @type {{
 *   make(tag: string, className: string, text?: string): HTMLElement,
 *   send(form: HTMLFormElement, what: string, fields: Record<string, string>, options?: { attempts: number }): Promise<Response>,
 *   request?: typeof import('./request.js').request,
 *   insert(text: Field, value: string, from?: number, to?: number): void,
 *   mention(name: string): string,
 *   compose(form: HTMLElement): void,
 * }}
 */
// The address in the page contains the version. With another address, the browser would run the script a second time.
const { make, send, insert, mention, compose, request = fetch } = await import(
  /** @type {HTMLScriptElement} */ (document.querySelector('script[src^="/js/compose.js"]')).src
);

/** @type {(parent: ParentNode, selector: string) => HTMLElement} */
const part = (parent, selector) => /** @type {HTMLElement} */ (parent.querySelector(selector));

/**
 * @param {HTMLFormElement} form
 * @param {HTMLTextAreaElement} text
 * @param {string} suggestions The word that announces suggestions.
 */
export function equip(form, text, suggestions) {
  suggest(text, part(form, '.compose .names'), /(?:^|[\s("'>])([@#])([\p{L}\p{N}._-]{0,30})$/u, suggestions);
  // The names of recipients are separated by commas.
  for (const box of form.querySelectorAll('.suggests'))
    suggest(/** @type {HTMLInputElement} */ (part(box, 'input')), part(box, '.names'), /(?:^|,)\s*()([^\s,][^,]{0,30})$/, suggestions);
  followArrows(part(form, '.bar'));
  continueLists(text);
  listLocalDrafts(form);
  return { ...formats(text), ...uploads(form, text), preview: preview(form, text), convert: converter(text) };
}

/**
 * Puts the values of a draft into the fields that features add to a form. A value whose checkbox is gone joins the text of that name.
 * @param {HTMLInputElement[]} fields
 * @param {string} query
 */
export function fill(fields, query) {
  const values = new URLSearchParams(query);
  const boxes = fields.filter(field => field.type === 'checkbox');
  for (const box of boxes) {
    box.checked = values.getAll(box.name).includes(box.value);
    values.delete(box.name, box.value);
  }
  for (const field of fields.filter(other => !boxes.includes(other))) {
    field.value = values.getAll(field.name).filter(Boolean).join(', ');
    const folded = field.closest('details');
    if (folded && field.value && field.type !== 'hidden') folded.open = true;
  }
}

/**
 * Adds the drafts that have not reached the servers to the list of other new topics or messages (_Draft.cshtml).
 * @param {HTMLFormElement} form
 */
function listLocalDrafts(form) {
  const list = form.querySelector('.other-drafts');
  if (!(list instanceof HTMLElement)) return;
  const own = `draft:${document.querySelector('.me')?.getAttribute('href')?.slice(3)}:${new FormData(form).get('Place')}`;
  try {
    for (const [key, value] of Object.entries(localStorage)) {
      const [place, name = ''] = key.split('.');
      if (key === own || place !== own.split('.')[0] || list.querySelector(`[data-key="${CSS.escape(name)}"]`)) continue;
      const { title, sent } = JSON.parse(value);
      if (sent) continue;
      const address = new URL(location.href);
      address.searchParams.set('draft', name);
      list.append(' ', Object.assign(make('a', '', title || list.dataset.untitled), { href: address, dir: 'auto' }));
      list.hidden = false;
    }
  } catch {
    // Storage is not allowed.
  }
}

/**
 * Shows the form of a post's own page in the place of its text. Fails if that page has none.
 * @param {Element} post
 * @param {HTMLAnchorElement} link
 * @param {string} cancel The label of the button that closes the form.
 */
export async function editHere(post, link, cancel) {
  const page = await (await request(link.pathname)).text();
  if (post.querySelector('form')) return;
  const form = new DOMParser().parseFromString(page, 'text/html').getElementById('edit');
  if (!form) throw new Error('The post cannot be edited.');
  const prose = part(post, '.prose');
  const back = Object.assign(make('button', 'quiet', cancel), { type: 'button' });
  back.addEventListener('click', () => {
    form.remove();
    prose.hidden = false;
    link.focus();
  });
  prose.after(form);
  prose.hidden = true;
  part(form, '.actions').append(back);
  compose(form);
  part(form, 'textarea').focus();
}

// --- Changes while somebody types ------------------------------------------------------------------------------------------

// An input method would lose the word that it is building if the text or the focus changed.
let composed = Promise.resolve();
document.addEventListener('compositionstart', () => {
  composed = new Promise(done => document.addEventListener('compositionend', () => setTimeout(done), { once: true }));
});

/**
 * Replaces a part of the text. Caret, selection, focus and scroll positions stay, and so do the steps that can be undone.
 * @param {HTMLTextAreaElement} text
 * @param {string} value
 * @param {number} from
 * @param {number} to
 */
function replaceQuietly(text, value, from, to) {
  const { selectionStart, selectionEnd, selectionDirection, scrollTop, form } = text;
  const [focused, selection, place, className] = [document.activeElement, getSelection(), [scrollX, scrollY], form?.className];
  const { anchorNode, anchorOffset = 0, focusNode, focusOffset = 0 } = selection ?? {};
  /** @param {number} at */
  const moved = at => (at <= from ? at : Math.max(at, to) + value.length - (to - from));
  // Browsers record a step for undoing only in the field that has the focus.
  insert(text, value, from, to);
  text.setSelectionRange(moved(selectionStart), moved(selectionEnd), selectionDirection);
  if (focused === text) text.dispatchEvent(new Event('caret'));
  else {
    text.blur();
    if (focused instanceof HTMLElement) focused.focus({ preventScroll: true });
    if (anchorNode && focusNode && !focused?.matches('input, textarea'))
      selection?.setBaseAndExtent(anchorNode, anchorOffset, focusNode, focusOffset);
    if (form) form.className = className ?? ''; // a closed form for replies opens with the focus
  }
  text.scrollTop = scrollTop;
  scrollTo({ left: place[0], top: place[1], behavior: 'instant' });
}

/**
 * Returns a function that replaces pasted plain text by the Markdown of its rich version.
 * @param {HTMLTextAreaElement} text
 * @returns {(html: string, plain: string, at: number) => Promise<void>}
 */
function converter(text) {
  return async (html, plain, at) => {
    const { markdownOf } = await import('./paste.js');
    await composed;
    const from = text.value.startsWith(plain, at) ? at : text.value.indexOf(plain);
    if (from < 0) return; // the author has already changed it
    const markdown = markdownOf(html, plain, text.value.slice(0, from), text.value.slice(from + plain.length));
    if (markdown !== plain) replaceQuietly(text, markdown, from, from + plain.length);
  };
}

// --- Files ----------------------------------------------------------------------------------------------------------------

/** The mark of a picture or video. */
const tileMark = /\.(jpe?g|png|gif|webp|hei[cf]|avif|mp4|m4v|mov|webm) …\]/i;

/**
 * Gives each file a paragraph, and pictures and videos one together. Inside a line, a table or an empty item, they stay in their line.
 * @param {HTMLTextAreaElement} text
 * @param {string} address The address in one of the marks that were inserted together.
 * @param {boolean} isAttached False if they were pasted. Then they stay at the caret.
 * @returns {string} Those marks.
 */
function placeMarks(text, address, isAttached) {
  const run = [...text.value.matchAll(/(?:!\[[^\]\n]*\]\(upload-\w+\))+/g)].find(found => found[0].includes(`(${address})`));
  if (!run) return '';
  const [before, after] = [text.value.slice(0, run.index), text.value.slice(run.index + run[0].length)];
  const [left, right] = [before.slice(before.lastIndexOf('\n') + 1), after.split('\n')[0]];
  const marks = run[0].split(/(?<=\(upload-\w+\))(?=!)/);
  const isInLine = left.trim() && (right.trim() || /^\s*\|/.test(left) || !lineParts.exec(left)?.[2]);
  let value = isAttached ? marks.join(' ') : run[0];
  if (isAttached && !isInLine) {
    const paragraphs = [marks.filter(mark => tileMark.test(mark)).join('\n'), ...marks.filter(mark => !tileMark.test(mark))];
    const above = /(^|\n\n)$/.test(before) ? '' : left ? '\n\n' : '\n';
    value = above + paragraphs.filter(Boolean).join('\n\n') + '\n\n'.slice(/^\n*/.exec(after)?.[0].length);
  } else if (/^( {4}|\t)/.test(left)) value = `\n\n${value}`; // in an indented line, which is code, the link would be shown as text
  if (value !== run[0]) replaceQuietly(text, value, run.index, run.index + run[0].length);
  return run[0];
}

/**
 * @param {HTMLFormElement} form
 * @param {HTMLTextAreaElement} text
 */
function uploads(form, text) {
  /** @type {Map<string, string>} The Markdown of the files that were uploaded, by the address in their mark. */
  const links = new Map();
  let placed = '';

  // A mark that the author has deleted stays deleted, and a description that they have written into it is kept.
  function replaceMarks() {
    for (const mark of [...text.value.matchAll(/!\[([^\]\n]*)\]\((upload-\w+)\)/g)].reverse()) {
      const link = links.get(mark[2]);
      if (link === undefined) continue;
      const described = /(^|…)$/.test(mark[1]) ? link : link.replace(/\[.*?\]\(/, () => `[${mark[1]}](`);
      const end = mark.index + mark[0].length;
      // A file that has failed leaves no empty paragraph.
      const gap = !link && /(^|\n\n)$/.test(text.value.slice(0, mark.index)) ? /^\n{0,2}/.exec(text.value.slice(end))?.[0] : '';
      replaceQuietly(text, described, mark.index, end + (gap?.length ?? 0));
    }
  }
  // Undoing can bring a mark back.
  form.addEventListener('submit', replaceMarks);

  /**
   * Uploads a file, and puts its link in the place of its mark. Fails with the board's reason as the cause, if there is one.
   * @param {File} file
   * @param {string} address The address in the mark.
   * @param {boolean} isAttached It was chosen or dropped.
   * @returns {Promise<boolean>} False if it was cancelled.
   */
  async function upload(file, address, isAttached) {
    let link = '';
    try {
      await composed;
      if (!placed.includes(`(${address})`)) placed += placeMarks(text, address, isAttached);
      link = await (await import('./upload.js')).upload(form, file);
    } finally {
      await composed;
      links.set(address, link);
      replaceMarks();
    }
    return link !== '';
  }
  return { upload };
}

// --- Formatting -----------------------------------------------------------------------------------------------------------

/** The parts of a line: spaces and the signs of quotes, lists and headings; its words; spaces. */
const lineParts = /^((?:\s|>|(?:[-+*]|\d+[.)]|#+)\s)*)(.*?)(\s*)$/;

/**
 * Markdown shows the stars of an emphasis that begins or ends with a space, with punctuation beside a letter, or in another paragraph.
 * @param {string} words One line without spaces around it.
 * @param {string} mark
 * @param {string} before The text before the words.
 * @param {string} after The text after the words.
 */
function emphasized(words, mark, before, after) {
  const start = (/[\p{L}\p{N}]$/u.test(before) && /^[\p{P}\p{S}\s]+/u.exec(words)?.[0].length) || 0;
  const end = words.length - ((/^[\p{L}\p{N}]/u.test(after) && /[\p{P}\p{S}\s]+$/u.exec(words)?.[0].length) || 0);
  return start < end ? words.slice(0, start) + mark + words.slice(start, end) + mark + words.slice(end) : words;
}

/** @param {HTMLTextAreaElement} text */
function formats(text) {
  // The selection without the spaces around it, which a double click includes on Windows.
  function chosen() {
    const all = text.value.slice(text.selectionStart, text.selectionEnd);
    const from = text.selectionEnd - all.trimStart().length;
    const words = all.trim();
    return { from, words, before: text.value.slice(0, from), after: text.value.slice(from + words.length) };
  }

  /** @type {(open: string, close: string, part?: ReturnType<typeof chosen>) => void} */
  const around = (open, close, { from, words } = chosen()) => {
    insert(text, open + words + close, from, from + words.length);
    text.setSelectionRange(from + open.length, from + open.length + words.length);
  };

  /** @param {string} mark */
  function emphasize(mark) {
    const { from, words, before, after } = chosen();
    const stars = Math.min(/\**$/.exec(before.slice(-3))?.[0].length ?? 0, /^\**/.exec(after)?.[0].length ?? 0);
    if (stars === 3 || stars === mark.length) { // the second use removes it
      insert(text, words, from - mark.length, from + words.length + mark.length);
      return text.setSelectionRange(from - mark.length, from - mark.length + words.length);
    }
    const lines = words.split('\n');
    const value = lines.map((line, i) => {
      const beginsLine = i > 0 || /(^|\n)[ \t>]*$/.test(before);
      const [, signs = '', middle = line, spaces = ''] = (beginsLine ? lineParts : /^()(.*?)(\s*)$/).exec(line) ?? [];
      return signs + emphasized(middle, mark, i > 0 || signs ? '' : before, i < lines.length - 1 ? '' : after) + spaces;
    }).join('\n');
    if (!words || value === mark + words + mark) return around(mark, mark);
    insert(text, value, from, from + words.length);
    text.setSelectionRange(from, from + value.length);
  }

  function code() {
    const selected = chosen();
    const { words, before, after } = selected;
    const ticks = '`'.repeat(Math.max(0, ...(words.match(/`+/g) ?? []).map(run => run.length)) + 1);
    if (!words.includes('\n')) return ticks.length > 1 ? around(`${ticks} `, ` ${ticks}`) : around(ticks, ticks);
    // A fence needs a line of its own, and the first line of the code keeps its indentation.
    const indent = /(?:^|\n)([ \t]*)$/.exec(before)?.[1];
    const fence = ticks.padEnd(3, '`');
    const whole = { ...selected, from: selected.from - (indent?.length ?? 0), words: (indent ?? '') + words };
    around(`${indent === undefined ? '\n' : ''}${fence}\n`, `\n${fence}${/^[ \t]*(\n|$)/.test(after) ? '' : '\n'}`, whole);
  }

  // Around several lines, each tag needs a line of its own.
  function spoiler() {
    const { words, before, after } = chosen();
    if (!words.includes('\n')) return around('[spoiler]', '[/spoiler]');
    around(`${/(^|\n)[ \t]*$/.test(before) ? '' : '\n'}[spoiler]\n`, `\n[/spoiler]${/^[ \t]*(\n|$)/.test(after) ? '' : '\n'}`);
  }

  /** @param {string} mark */
  function lines(mark) {
    const from = text.value.slice(0, text.selectionStart).lastIndexOf('\n') + 1;
    insert(text, text.value.slice(from, text.selectionEnd).replace(/^|(?<=\n)(?!$)/g, mark), from);
  }

  return {
    Bold: () => emphasize('**'),
    Italic: () => emphasize('*'),
    Code: code,
    Quote: () => lines('> '),
    List: () => lines('- '),
    Link: () => around('[', '](https://)'),
    Spoiler: spoiler,
    Emoji: async () => {
      const { pickEmoji } = await import('./emoji.js');
      await pickEmoji(part(text.form ?? document, '[data-tool=Emoji]'), emoji => insert(text, emoji));
    },
  };
}

/**
 * Enter begins the next item of a list. In an empty item, it ends the list.
 * @param {HTMLTextAreaElement} text
 */
function continueLists(text) {
  text.addEventListener('keydown', event => {
    const isPlain = !(event.shiftKey || event.ctrlKey || event.metaKey || event.altKey || event.isComposing || event.defaultPrevented);
    if (event.key !== 'Enter' || !isPlain) return;
    const before = text.value.slice(0, text.selectionStart);
    const line = before.slice(before.lastIndexOf('\n') + 1);
    const [, indent, sign, box, words] = /^([ \t>]*)([-+*] +|\d{1,3}[.)] +)(\[[ xX]\] )?(.*)$/.exec(line) ?? [];
    const isCode = (before.match(/^[ >]*(```|~~~)/gm)?.length ?? 0) % 2 === 1;
    if (!sign || isCode || /^([-*] *){3,}$/.test(line)) return;
    event.preventDefault();
    if (words.trim() || !/^\s*$/.test(text.value.slice(text.selectionStart).split('\n')[0]))
      insert(text, `\n${indent}${sign.replace(/\d+/, number => `${Number(number) + 1}`)}${box ? '[ ] ' : ''}`);
    else insert(text, '\n', before.length - line.length);
  });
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
    const all = [...bar.querySelectorAll('button')];
    const next = all.at((all.indexOf(/** @type {HTMLButtonElement} */ (event.target)) + by) % all.length);
    for (const tool of all) tool.tabIndex = tool === next ? 0 : -1;
    next?.focus();
  });
}

// --- Suggestions ------------------------------------------------------------------------------------------------------------

/** @type {Promise<{ name: string, title: string }[]> | undefined} */
let channels;

/**
 * @param {string} sign
 * @param {string} begin
 * @returns {Promise<string[][]>} For each suggestion, the text to insert and its name.
 */
async function find(sign, begin) {
  const low = begin.toLowerCase();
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
 * @param {Field} text
 * @param {HTMLElement} list
 * @param {RegExp} pattern Finds the sign and the begin of a name before the caret.
 * @param {string} suggestions
 */
function suggest(text, list, pattern, suggestions) {
  const count = make('span', 'sr');
  count.role = 'status';
  list.after(count);
  let from = 0;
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
    if (item) insert(text, `${item.getAttribute('data-value')} `, from);
    close();
  };

  async function update() {
    const caret = text.selectionStart ?? 0;
    const [, sign, begin] = pattern.exec(text.value.slice(0, caret)) ?? [];
    close();
    if (begin === undefined || (sign === '#' && !begin)) return;
    const question = asked;
    const names = await find(sign, begin).catch(() => []);
    if (question !== asked || !names.length) return;
    from = caret - begin.length - sign.length;
    list.replaceChildren(...names.slice(0, 8).map(([value, name], i) => {
      const item = make('li', '', name);
      item.id = `${list.id}-${i}`;
      item.role = 'option';
      item.dataset.value = value;
      return item;
    }));
    list.hidden = false;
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
  /** @type {HTMLElement} */ (text).addEventListener('keydown', event => {
    if (list.hidden || event.ctrlKey || event.isComposing || !Object.hasOwn(actions, event.key)) return;
    event.preventDefault();
    actions[event.key]();
  });
  text.addEventListener('input', update);
  text.addEventListener('caret', update); // see replaceQuietly
  text.addEventListener('blur', close);
  // The field keeps the focus.
  list.addEventListener('pointerdown', event => {
    event.preventDefault();
    const item = /** @type {Element} */ (event.target).closest('li');
    if (item) accept(item);
  });
  text.setAttribute('aria-autocomplete', 'list');
  text.setAttribute('aria-controls', list.id);
  // The author may have typed while this script was loading.
  if (document.activeElement === text) update();
}

// --- Preview ---------------------------------------------------------------------------------------------------------------

/**
 * Returns a function that brings the preview up to date, if it is open.
 * @param {HTMLFormElement} form
 * @param {HTMLTextAreaElement} text
 */
function preview(form, text) {
  const panel = part(form, '.preview');
  let timer = 0;
  /** @type {string | undefined} */
  let shown;
  const update = async () => {
    timer = 0;
    if (panel.hidden || shown === text.value) return;
    shown = text.value;
    const answer = await send(form, 'preview', { Body: shown }, { attempts: 3 }).catch(() => null);
    if (answer?.ok)
      panel.firstElementChild?.replaceChildren(...new DOMParser().parseFromString(await answer.text(), 'text/html').body.childNodes);
    if (shown !== text.value) later();
  };
  const later = () => {
    if (!timer) timer = setTimeout(update, 700);
  };
  text.addEventListener('input', later);
  return update;
}
