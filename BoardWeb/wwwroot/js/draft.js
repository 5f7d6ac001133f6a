// Saves each change of a form in this browser at once, and on the servers after a few seconds. The server numbers its versions.
// compose.js loads this when a form is used or has a draft.

/** @typedef {{ title: string, about: string, body: string, fields?: string, to?: string }} Draft See FormText. */
/**
 * @typedef {Draft & { seen: number, sent?: boolean, others?: Draft[], hasConflict?: boolean }} Copy
 * In this browser, with the last version that it knew, and the texts that are offered in its place.
 */

/**
 * @typedef {object} Watched What compose.js knows of a form.
 * @property {HTMLFormElement} form
 * @property {HTMLTextAreaElement} text
 * @property {HTMLInputElement} [title]
 * @property {(HTMLInputElement | HTMLSelectElement)[]} about
 * @property {HTMLInputElement[]} more
 * @property {string} key That of its copy in the storage.
 * @property {() => Draft} read
 * @property {Draft} first What the server has put into it.
 * @property {Copy | null} own Its copy when the page was opened.
 * @property {boolean} isChanged By its author, before this script has loaded.
 * @property {Promise<{ localTimes(root: Element): void }>} board
 * @property {(message: string) => void} tell
 * @property {(form: HTMLFormElement, id: string, author?: string) => void} answer
 * @property {(form: HTMLFormElement, what: string, fields: string[][], options: RequestInit) => Promise<Response>} send
 */

/** @type {(tag: string, textContent: string) => HTMLElement} */
const make = (tag, textContent) => Object.assign(document.createElement(tag), { textContent });

/** @type {(a: Draft, b: Draft | null) => boolean} */
const same = (a, b) => a.title === b?.title && a.about === b.about && a.body === b.body && (a.fields ?? '') === b.fields;

/**
 * @param {Watched} watched
 * @returns {() => Promise<void>} Empties the form, and removes its draft here and on the servers.
 */
export function keepDraft({ form, text, title, about, more, key, read, first, own, isChanged, tell, answer, send, board }) {
  const box = /** @type {HTMLElement} */ (text.parentElement);
  const [draftSaved, onlyHere, elsewhere, useOther, discardWord, ...words] = `${box.dataset.words}`.split('|');
  const [, , place] = key.split(':');
  const [, name] = place.split('.'); // see FormPlace.Key
  // Texts that the server may have saved without an answer. They are not from another device.
  const unanswered = new Set();
  /** @type {Draft | null} */
  let saved = first;
  /** @type {AbortController | undefined} */
  let saving;
  /** @type {number | undefined} */
  let timer;
  let seen = Number(box.dataset.version);
  let sent = text.readOnly || 'sent' in form.dataset; // see board.js
  let isStored = Boolean(own);
  let hasConflict = Boolean(own?.hasConflict);
  /** @type {Draft[]} */
  const others = [];
  const templates = [...form.querySelectorAll('[data-template]')].map(each => each.getAttribute('data-template')?.trim());

  /** @param {Draft} draft */
  const show = draft => {
    if (title) title.value = draft.title;
    const values = about.length > 1 ? draft.about.split(' ') : [draft.about];
    about.forEach((field, i) => {
      field.value = values[i] ?? '';
      if (field.name !== 'Audience' || !(field instanceof HTMLSelectElement)) return;
      // The choices can have changed since. Nobody must see more than the author wanted.
      if (field.selectedIndex < 0) field.selectedIndex = values[i] ? field.length - 1 : 0;
      if (field.selectedIndex > 0) field.closest('details')?.setAttribute('open', '');
    });
    text.value = draft.body;
    text.dispatchEvent(new Event('change'));
    if (draft.fields !== undefined) fill(more, draft.fields);
    if (about[0]?.name === 'InReplyTo') answer(form, draft.about, draft.to);
  };

  /** @param {Draft} draft Scripts fill its hidden fields, which begins no draft. */
  const entered = draft => `${[...new URLSearchParams(draft.fields)].filter(([n]) => more.some(f => f.name === n && f.type !== 'hidden'))}`;
  let untouched = entered(first);

  /** @param {Draft} draft */
  const isBegun = draft => draft.title || (draft.body && !templates.includes(draft.body.trim())) || entered(draft) !== untouched;

  // The untouched template of a channel is no draft.
  const written = () => isBegun(read()) ? read() : { ...read(), body: '' };

  const store = () => {
    const now = written();
    try {
      const kept = others.filter(isBegun);
      isStored = false;
      if (!isBegun(now) && !kept.length) return localStorage.removeItem(key);
      const [to, subject] = ['.answering b', '.subject b'].map(part => form.querySelector(part)?.textContent);
      const carry = { subject, resume: words.slice(-2), page: form.action, isStyled: !!document.querySelector('link[href^="/look/own/"]') };
      const rivals = kept.length ? { others: kept, hasConflict } : {};
      localStorage.setItem(key, JSON.stringify({ ...now, ...rivals, seen, sent: same(now, saved), to, carry }));
      isStored = true;
      text.autocomplete = 'off'; // after "Back", the browser would fill in an older text
    } catch { /* storage is full or not allowed */ }
  };

  const changed = () => {
    store();
    try { if (isStored && !place.startsWith('edit-')) sessionStorage.dock = key; } catch { /* carry.js then offers nothing */ }
    tell(hasConflict && isStored ? onlyHere : '');
    // With this address, the page shows the same draft when it is loaded again.
    const address = new URL(location.href);
    if (name && address.searchParams.get('draft') !== name) {
      address.searchParams.set('draft', name);
      history.replaceState(history.state, '', address);
    }
    if (!hasConflict) timer ??= setTimeout(save, 3000);
  };

  async function save(leaving = false) {
    clearTimeout(timer);
    timer = undefined;
    const now = written();
    if (saving || sent || hasConflict || same(now, saved)) return;
    let wait = 3000;
    let fault = onlyHere;
    saving = new AbortController();
    try {
      const reply = await send(form, 'draft',
        [...Object.entries({ Place: place, Title: now.title, About: now.about, Body: now.body, Seen: `${seen}` }),
          ...new URLSearchParams(now.fields)],
        { keepalive: leaving, signal: saving.signal });
      if (reply.status === 409) fault = await reply.text(); // too many drafts
      if (!reply.ok) throw new Error();
      const draft = await reply.json();
      seen = draft.version;
      if (draft.body === null) {
        saved = now;
        unanswered.clear();
        store();
        tell(isBegun(now) ? draftSaved : '');
      } else if ((draft.title || draft.body || draft.fields) && !unanswered.has(draft.title + draft.body)) offer(draft);
    } catch {
      unanswered.add(now.title + now.body);
      tell(fault);
      wait = 15000;
    }
    saving = undefined;
    if (!sent && !hasConflict && !same(written(), saved)) timer ??= setTimeout(save, wait);
  }

  /**
   * Two devices have changed the text. Nothing is saved on the servers until the user has chosen.
   * @param {Draft} draft
   */
  function offer(draft) {
    hasConflict = true;
    keepOther(draft);
  }

  /**
   * Adds a button that exchanges this text with that of the form. Both stay in this browser until one is posted or discarded.
   * @param {Draft} draft
   */
  function keepOther(draft) {
    if (others.some(other => same(draft, other))) return;
    const at = others.push({ title: draft.title, about: draft.about, body: draft.body, fields: draft.fields ?? '', to: draft.to }) - 1;
    const note = Object.assign(make('p', `${elsewhere} `), { className: 'notice of-draft', role: 'status' });
    const button = Object.assign(make('button', useOther), { className: 'plain', type: 'button' });
    button.addEventListener('click', () => {
      if (text.readOnly) return;
      const mine = read();
      show(others[at]);
      others[at] = mine;
      hasConflict = false;
      changed();
    });
    note.append(button);
    (box.closest('.editor') ?? box).before(note);
  }

  function empty() {
    others.length = 0;
    hasConflict = false;
    for (const note of form.querySelectorAll('.of-draft')) note.remove();
    show({ title: '', about: '', body: '', fields: more.map(field => `${field.name}=`).join('&') });
    untouched = entered(read());
    store();
    tell('');
  }

  /** @param {number} version That of the draft which the server has emptied. */
  function posted(version) {
    empty();
    seen = Math.max(seen, version);
    saved = read();
    sent = false;
  }

  let isAsking = false;

  /** Another tab or device can have posted the draft. The form is emptied only if the post has all its text. */
  async function askWhetherPosted() {
    const now = written();
    const isIdle = () => form.isConnected && !saving && !sent && !others.length && same(written(), now) && same(now, saved);
    if (isAsking || !isBegun(now) || !isIdle()) return;
    isAsking = true;
    try {
      const reply = await send(form, 'draft', Object.entries({ Place: place, Body: now.body, EndedAfter: `${seen}` }), {});
      const ended = reply.status === 200 && await reply.json();
      if (ended && isIdle()) {
        if (ended.isPosted && !place.startsWith('edit-')) posted(ended.version);
        tell(`${words.at(-3)}`);
      }
    } catch { /* the next return to this tab asks again */ }
    isAsking = false;
  }

  function refused() {
    sent = false;
    changed();
  }

  async function discard() {
    empty();
    while (saving) await new Promise(done => setTimeout(done, 50));
    [saved, sent] = [null, false];
    await save(true);
  }

  const isPostedElsewhere = own?.sent && !own.hasConflict && own.seen < seen && !isBegun(first);
  if (!isPostedElsewhere) own?.others?.forEach(keepOther);
  if (box.dataset.typed) { // the form was sent and has come back, or a quote was added
    if (own && !own.sent && location.search.includes('quote=') && !text.value.includes(own.body.trim())) offer(own);
    else if (own && form.querySelector('.unmerged')) offer(own); // the form has none of its changes
    seen = Math.max(seen, own?.seen ?? 0);
    saved = null;
    changed();
  } else if (own && !same(own, saved)) {
    if (own.seen >= seen && isChanged && !text.value.includes(first.body)) offer(own);
    else if (own.seen >= seen && !sent) {
      // Words that were typed while this script was loading follow those of the copy.
      const added = isChanged ? text.value.replace(first.body, '') : '';
      seen = own.seen;
      show({ ...own, body: added.trim() ? `${own.body}\n\n${added}` : own.body });
      changed();
    } else if (!own.sent) offer(own);
    else store(); // it was continued or posted on another device
  }
  if (isChanged && !sent) changed();
  listLocalDrafts(form);
  form.addEventListener('input', changed);
  form.addEventListener('submit', () => {
    sent = true;
    clearTimeout(timer);
    timer = undefined;
    saving?.abort();
  });
  // Only a change that waits is saved. After "Back", the browser fills the form with the text that was already posted.
  document.addEventListener('visibilitychange', () => { if (document.hidden && timer) save(true); });
  document.addEventListener('visibilitychange', () => document.hidden || askWhetherPosted());
  addEventListener('focus', askWhetherPosted);
  window.addEventListener('storage', event => event.key === key && !event.newValue && askWhetherPosted());
  // The form can come from another page, with the date of its draft in UTC.
  void board.then(loaded => loaded.localTimes(form));
  if (form.matches('.reply')) addDiscarding(form, text, discardWord, discard);
  // Until this script has loaded, the browser sends the form. The editor sends an edit within a topic.
  if (!form.closest('#posts')) import('./send.js').then(script => script.takeOver(form, text, posted, refused), () => {});
  return discard;
}

/**
 * Gives a reply that has a text a button to discard it. It replaces that of a saved draft, which would leave the page.
 * @param {HTMLFormElement} form
 * @param {HTMLTextAreaElement} text
 * @param {string} word
 * @param {() => Promise<void>} discard
 */
function addDiscarding(form, text, word, discard) {
  const button = Object.assign(make('button', word), { className: 'quiet', type: 'button', hidden: !text.value });
  form.querySelector('.of-draft [formaction]')?.remove();
  form.querySelector('.actions > .hint')?.before(button);
  for (const type of ['input', 'change']) text.addEventListener(type, () => { button.hidden = !text.value; });
  button.addEventListener('click', () => {
    if (text.readOnly) return;
    void discard();
    /** @type {HTMLElement | null} */ (form.querySelector('.minimize'))?.click();
  });
}

/**
 * Puts the values of a draft into the further fields of a form. A value whose checkbox is gone joins the text of that name.
 * @param {HTMLInputElement[]} fields
 * @param {string} query
 */
function fill(fields, query) {
  const values = new URLSearchParams(query);
  const boxes = fields.filter(field => field.type === 'checkbox');
  for (const box of boxes) {
    box.checked = values.getAll(box.name).includes(box.value);
    values.delete(box.name, box.value);
  }
  for (const field of fields.filter(other => !boxes.includes(other) && values.has(other.name))) {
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
      const { title, sent, others } = JSON.parse(value);
      if (sent && !others) continue;
      const address = new URL(location.href);
      address.searchParams.set('draft', name);
      list.append(' ', Object.assign(make('a', title || list.dataset.untitled), { href: address, dir: 'auto' }));
      list.hidden = false;
    }
  } catch {
    // Storage is not allowed.
  }
}
