// Helps people write: drafts, quotes, and editing in place. All forms also work without it. Every topic page of a member loads this script,
// so the tools that only writers need are in editor.js.

const me = document.querySelector('.me')?.pathname.slice(3);
const [draftSaved, onlyHere, elsewhere, useOther, cancel, edit, quote, suggestions, waits, uploadFailed] =
  document.querySelector('.compose').dataset.words.split('|');

export function make(tag, className, textContent = '') {
  return Object.assign(document.createElement(tag), { className, textContent });
}

const board = import(document.querySelector('script[src^="/js/board.js"]').src);
export const request = async (address, options) => ((await board).request ?? fetch)(address, options);

// Sends a request with the key of the form. It fails if the session has ended.
export const send = (form, what, fields, options) => request(`/write/${what}`, {
  method: 'POST',
  redirect: 'error',
  headers: { RequestVerificationToken: form.elements.__RequestVerificationToken.value },
  body: new URLSearchParams(fields),
  ...options,
});

// Replaces a part of the text. Unlike an assignment, this can be undone with the keyboard.
export function insert(text, value, from = text.selectionStart, to = text.selectionEnd) {
  if (text.readOnly) return; // it is being posted
  text.focus();
  text.setSelectionRange(from, to);
  if (document.activeElement === text && document.execCommand(value ? 'insertText' : 'delete', false, value)) return;
  text.setRangeText(value, from, to, 'end');
  text.dispatchEvent(new Event('input', { bubbles: true }));
}

// A browser does not ask again for an address whose import has failed. A page from a node with the earlier version names none.
let attempts = 0;
const loadEditor = () => import(`${document.querySelector('.compose').dataset.editor ?? '/js/editor.js'}#${attempts}`).catch(error => {
  attempts++;
  throw error;
});

export function compose(form) {
  const text = form.elements.Body;
  const state = make('span', 'hint');
  const tell = message => { state.textContent = message; };
  [...form.querySelectorAll('.actions')].at(-1).append(state);
  keepDraft(form, text, tell);
  let tools;
  const load = () => loadEditor().then(editor => tools ??= editor.equip(form, text, suggestions));
  const use = name => load().then(all => all[name]?.(), () => {});
  form.addEventListener('focusin', () => use());
  if (form.contains(document.activeElement)) use();
  offerTools(form, text, use);
  takePasted(form, text, tell, load);
}

export const mention = name => (/^(?![._-])[\p{L}\p{N}._~-]*[\p{L}\p{N}]$/u.test(name) ? `@${name}` : `@"${name}"`);

// --- Drafts --------------------------------------------------------------------------------------------------------------

// Each change is saved in this browser at once, and on the servers after a few seconds. The server numbers its versions.
function keepDraft(form, text, tell) {
  const box = form.querySelector('.compose');
  const { Title: title, Place: { value: place } } = form.elements;
  // The same fields as in DraftForm. Only the form for a new topic can have two of them.
  const about = ['In', 'InReplyTo', 'Version', 'To', 'Audience'].map(name => form.elements[name]).filter(Boolean);
  const key = `draft:${me}:${place}`;
  const [, name] = place.split('.'); // see FormPlace.Key
  const more = [...form.querySelectorAll('.fields [name]')];
  const read = () => ({
    title: title?.value ?? '',
    about: about.map(field => field.value).join(' '),
    body: text.value,
    fields: `${new URLSearchParams(more.filter(f => f.checked || f.type !== 'checkbox').map(f => [f.name, f.value]))}`,
  });
  const same = (a, b) => a.title === b.title && a.about === b.about && a.body === b.body && (a.fields ?? '') === b.fields;
  const first = read();
  // Texts that the server may have saved without an answer. They are not from another device.
  const unanswered = new Set();
  let saved = first, seen = Number(box.dataset.version), timer, saving, sent, other;

  const show = draft => {
    if (title) title.value = draft.title;
    const values = about.length > 1 ? draft.about.split(' ') : [draft.about];
    about.forEach((field, i) => {
      field.value = values[i] ?? '';
      if (field.name !== 'Audience') return;
      // The choices can have changed since. Nobody must see more than the author wanted.
      if (field.selectedIndex < 0) field.selectedIndex = values[i] ? field.length - 1 : 0;
      if (field.selectedIndex > 0) field.closest('details').open = true;
    });
    text.value = draft.body;
    if (draft.fields) loadEditor().then(editor => editor.fill(more, draft.fields)).then(changed, () => {});
    if (about[0]?.name === 'InReplyTo') answer(form, draft.about);
  };

  const store = () => {
    const now = read();
    try {
      const isBegun = now.title || now.body || now.fields !== first.fields;
      if (isBegun) localStorage.setItem(key, JSON.stringify({ ...now, seen, sent: same(now, saved) }));
      else localStorage.removeItem(key);
    } catch { /* storage is full or not allowed */ }
  };

  const changed = () => {
    store();
    tell('');
    // With this address, the page shows the same draft when it is loaded again.
    const address = new URL(location);
    if (name && address.searchParams.get('draft') !== name) {
      address.searchParams.set('draft', name);
      history.replaceState(null, '', address);
    }
    if (!other) timer ??= setTimeout(save, 3000);
  };

  async function save(leaving) {
    clearTimeout(timer);
    timer = undefined;
    const now = read();
    if (saving || sent || other || same(now, saved)) return;
    let wait = 3000;
    saving = new AbortController();
    try {
      const reply = await send(form, 'draft',
        [...Object.entries({ Place: place, Title: now.title, About: now.about, Body: now.body, Seen: seen }),
          ...new URLSearchParams(now.fields)],
        { keepalive: leaving === true, signal: saving.signal });
      if (!reply.ok) throw new Error();
      const draft = await reply.json();
      seen = draft.version;
      if (draft.body === null) {
        saved = now;
        unanswered.clear();
        store();
        tell(draftSaved);
      } else if ((draft.title || draft.body || draft.fields) && !unanswered.has(draft.title + draft.body)) offer(draft);
    } catch {
      unanswered.add(now.title + now.body);
      tell(onlyHere);
      wait = 15000;
    }
    saving = undefined;
    if (!sent && !other && !same(read(), saved)) timer ??= setTimeout(save, wait);
  }

  // Two devices have changed the text. Nothing is saved on the servers until the user has chosen.
  function offer(draft) {
    other = draft;
    const note = make('p', 'notice', `${elsewhere} `);
    const button = make('button', 'plain', useOther);
    button.type = 'button';
    button.addEventListener('click', () => {
      const mine = read();
      show(draft);
      draft = mine;
      other = undefined;
      changed();
    });
    note.role = 'status';
    note.append(button);
    box.before(note);
  }

  let own;
  try { own = JSON.parse(localStorage.getItem(key)); } catch { /* storage is not allowed */ }
  if (box.dataset.typed) { // the form was sent and has come back, or a quote was added
    seen = Math.max(seen, own?.seen ?? 0);
    saved = {};
    changed();
  } else if (own && !same(own, saved)) {
    if (own.seen >= seen) {
      seen = own.seen;
      show(own);
      changed();
    } else if (!own.sent) offer(own);
  }
  form.addEventListener('input', event => { if (event.target.name !== 'Reason') changed(); });
  form.addEventListener('submit', () => {
    sent = true;
    clearTimeout(timer);
    timer = undefined;
    saving?.abort();
  });
  addEventListener('pageshow', () => { sent = false; });
  // Only a change that waits is saved. After "Back", the browser fills the form with the text that was already posted.
  document.addEventListener('visibilitychange', () => { if (document.hidden && timer) save(true); });
}

// --- Tools ---------------------------------------------------------------------------------------------------------------

// The events are handled here, so that none is lost while editor.js loads.
function offerTools(form, text, use) {
  const panel = form.querySelector('.preview');
  const button = form.querySelector('[name=preview]');
  button.ariaPressed = !panel.hidden;
  button.addEventListener('click', event => {
    event.preventDefault();
    panel.hidden = !panel.hidden;
    button.ariaPressed = !panel.hidden;
    use('preview');
  });
  form.querySelector('.bar').addEventListener('click', event => {
    const tool = event.target.closest('[data-tool]')?.dataset.tool;
    if (tool === 'File') form.elements.Files.click();
    else use(tool);
  });
  text.addEventListener('keydown', event => {
    const tool = { b: 'Bold', i: 'Italic', k: 'Link', Enter: 'Post' }[event.key];
    if (!(event.ctrlKey || event.metaKey) || event.altKey || event.shiftKey || !tool) return;
    event.preventDefault();
    if (tool === 'Post') form.requestSubmit();
    else use(tool);
  });
}

// A file leaves a mark in the text at once, and rich text its plain version. editor.js replaces them, and the form waits for that.
function takePasted(form, text, tell, load) {
  const fault = make('span', 'fault');
  fault.role = 'alert';
  form.querySelector('.bar').after(fault);
  const jobs = new Set();
  let isWaiting;
  const track = job => {
    jobs.add(job);
    job.then(() => jobs.delete(job));
  };

  const take = (files, pasted) => {
    fault.textContent = '';
    for (const file of files) {
      const address = `upload-${Math.random().toString(36).slice(2, 7)}`;
      insert(text, `![${file.name.replace(/[[\]]/g, '')} …](${address})`);
      track(load().then(tools => tools.upload(file, address, !pasted)).catch(error => {
        fault.append(`${file.name}: ${error.cause ?? uploadFailed} `);
        return false;
      }));
    }
  };

  const given = event => {
    const pasted = event.clipboardData;
    const { files } = pasted ?? event.dataTransfer;
    // Office programs add a picture of a copied text.
    if (files.length && !pasted?.types.includes('text/plain')) {
      event.preventDefault();
      take(files, pasted);
    } else if (pasted?.types.includes('text/html') && !pasted.types.includes('vscode-editor-data')) {
      event.preventDefault();
      const [html, plain, at] = [pasted.getData('text/html'), pasted.getData('text/plain').replace(/\r\n?/g, '\n'), text.selectionStart];
      if (plain) insert(text, plain);
      track(load().then(tools => tools.convert(html, plain, at)).catch(() => { /* the plain text stays */ }));
    }
  };
  text.addEventListener('paste', given);
  text.addEventListener('drop', given);
  form.elements.Files.addEventListener('change', event => {
    take([...event.target.files]);
    event.target.value = '';
  });
  // It comes first, so the draft is still saved meanwhile. A text that has lost a file is not posted.
  form.addEventListener('submit', async event => {
    if (!jobs.size) return;
    event.preventDefault();
    event.stopImmediatePropagation();
    if (isWaiting) return;
    isWaiting = true;
    tell(waits);
    const results = await Promise.all(jobs);
    isWaiting = false;
    tell('');
    if (!results.includes(false)) form.requestSubmit(event.submitter);
  }, true);
}

// --- Replies and quotes ---------------------------------------------------------------------------------------------------

// Says to which post the reply belongs; an empty id means the topic.
function answer(form, id) {
  const link = id && document.querySelector(`a[data-reply="${CSS.escape(id)}"]`);
  const note = form.querySelector('.answering');
  form.elements.InReplyTo.value = link ? id : '';
  note.hidden = !link;
  if (link) note.querySelector('b').textContent = link.dataset.author;
}

function handleReplies(form) {
  const text = form.elements.Body;
  // Once used, the form stays in view while its author reads on.
  form.addEventListener('focusin', () => form.classList.add('open'));
  // During an upgrade, the page can come from a node with the earlier version, which has no such button.
  form.querySelector('.close')?.addEventListener('click', () => {
    form.classList.remove('open');
    document.getElementById('main').focus({ preventScroll: true });
  });
  const button = make('button', 'quote-this', quote);
  button.type = 'button';
  button.hidden = true;
  document.body.append(button);

  // Opens the form without covering the end of the post. If the end is not in view, the reader stays at their place in the post.
  const open = post => {
    const endIsSeen = post?.querySelector('.post-foot').getBoundingClientRect().top < innerHeight;
    form.classList.add('open');
    text.focus({ preventScroll: true });
    form.scrollIntoView({ block: 'nearest' });
    const covered = endIsSeen ? post.getBoundingClientRect().bottom - form.getBoundingClientRect().top : 0;
    if (covered > 0) scrollBy(0, covered + 8);
  };
  const begin = (id, post) => {
    answer(form, id);
    open(post);
    text.dispatchEvent(new Event('input', { bubbles: true }));
  };
  const add = (value, post) => {
    open(post);
    const before = text.value.trimEnd();
    insert(text, `${before && `${before}\n\n`}${value}`, 0, text.value.length);
  };
  // The post in which text is selected. One that is not public must not be quoted.
  const selected = () => {
    const selection = getSelection();
    if (selection.isCollapsed || !selection.toString().trim()) return null;
    const [prose, end] = [selection.anchorNode, selection.focusNode]
      .map(node => (node.closest ? node : node.parentElement)?.closest('.prose'));
    return prose && prose === end ? prose.closest('article.post:not(.held)') : null;
  };
  const quoteSelected = async post => {
    const range = getSelection().getRangeAt(0);
    let words = getSelection().toString();
    // Spoilers stay spoilers, and the title of a linked topic is not for every reader.
    if (post.querySelector('.prose :is(input, details, sup, bdi)')) words = (await import('./paste.js')).markdownOfRange(range, words);
    add(`${mention(post.querySelector('.author').textContent)}\n${words.trim().replace(/^/gm, '> ')}\n\n`, post);
    getSelection().removeAllRanges();
  };

  document.addEventListener('selectionchange', () => {
    button.hidden = !selected();
    if (button.hidden) return;
    const at = getSelection().getRangeAt(0).getBoundingClientRect();
    const left = document.dir === 'rtl' ? at.right - button.offsetWidth : at.left;
    button.style.left = `${Math.max(8, Math.min(left, document.documentElement.clientWidth - button.offsetWidth - 8)) + scrollX}px`;
    button.style.top = `${at.bottom + 6 + scrollY}px`;
  });
  button.addEventListener('pointerdown', event => event.preventDefault()); // keeps the selection
  button.addEventListener('click', () => quoteSelected(selected()));

  document.addEventListener('click', async event => {
    const link = event.target.closest('a[data-reply], .answering a, .post-foot a[href*="quote="]');
    if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    const post = link.closest('article.post');
    if (link.dataset.reply || !post) begin(link.dataset.reply ?? '', post);
    else if (post === selected()) quoteSelected(post);
    else {
      const words = await request(`/write/quote?post=${post.dataset.id}`).catch(() => null);
      if (!words?.ok) return location.assign(link.href);
      answer(form, post.dataset.id);
      add(await words.text(), post);
    }
  });
}

// --- Editing in place ------------------------------------------------------------------------------------------------------

// Adds a link to the user's own posts. It opens the form of the post's own page.
function offerEditing(posts) {
  const decorate = () => {
    for (const post of posts.querySelectorAll(`.post:not(.deleted, [data-own]):has(.author[href="/u/${me}"])`)) {
      post.dataset.own = 'yes';
      const link = make('a', '', edit);
      link.href = `/p/${post.dataset.id}#edit`;
      link.addEventListener('click', event => {
        if (event.ctrlKey || event.metaKey || event.shiftKey) return;
        event.preventDefault();
        loadEditor().then(editor => editor.editHere(post, link, cancel)).catch(() => location.assign(link.href));
      });
      post.querySelector('.parts')?.after(link);
    }
  };
  decorate();
  new MutationObserver(decorate).observe(posts, { childList: true });
}

document.querySelectorAll('form:has(.compose)').forEach(compose);
const reply = document.getElementById('reply');
if (reply) {
  handleReplies(reply);
  offerEditing(document.getElementById('posts'));
}
