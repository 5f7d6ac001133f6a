// Helps people write: drafts, quotes, and editing in place. All forms also work without it. Every topic page of a member loads this script,
// so the tools that only writers need are in the editor (BoardWeb/Editor), which loads on first use.

const me = document.querySelector('.me')?.pathname.slice(3);
const [draftSaved, onlyHere, elsewhere, useOther, cancel, edit, quote, suggestions, waits, uploadFailed, ...resume] =
  document.querySelector('.compose').dataset.words.split('|');

function make(tag, className, textContent = '') {
  return Object.assign(document.createElement(tag), { className, textContent });
}

const board = import(document.querySelector('script[src^="/js/board.js"]').src);
export const request = async (address, options) => ((await board).request ?? fetch)(address, options);

// Sends a request with the key of the form. It fails if the session has ended.
const send = (form, what, fields, options) => request(`/write/${what}`, {
  method: 'POST',
  redirect: 'error',
  headers: { RequestVerificationToken: form.elements.__RequestVerificationToken.value },
  body: new URLSearchParams(fields),
  ...options,
});

// Replaces a part of the text. Unlike an assignment, this can be undone with the keyboard.
function insert(text, value, from = text.selectionStart, to = text.selectionEnd) {
  if (text.readOnly) return; // it is being posted
  text.focus();
  text.setSelectionRange(from, to);
  if (document.activeElement === text && document.execCommand(value ? 'insertText' : 'delete', false, value)) return;
  text.setRangeText(value, from, to, 'end');
  text.dispatchEvent(new Event('input', { bubbles: true }));
}

// A browser does not ask again for an address whose import has failed. A page from a node with the earlier version names none.
let attempts = 0, loading;
function loadEditor() {
  const { bundle, styles: href } = document.querySelector('.compose').dataset;
  if (!bundle) return Promise.reject();
  return loading ??= Promise.all([
    import(`${bundle}#${attempts++}`),
    new Promise((onload, onerror) => document.head.append(Object.assign(make('link', ''), { rel: 'stylesheet', href, onload, onerror }))),
  ]).then(all => all[0], error => {
    loading = null;
    throw error;
  });
}

const composers = new WeakMap();

// The result is the Host of Editor/main.js.
export function compose(form) {
  if (composers.has(form)) return composers.get(form);
  const text = form.elements.Body;
  const [state, fault] = [make('span', 'hint'), make('span', 'fault')];
  const tell = message => { state.textContent = message; };
  [...form.querySelectorAll('.actions')].at(-1).append(state);
  fault.role = 'alert';
  form.querySelector('.bar').after(fault);
  try { form.classList.toggle('markdown', localStorage.editor === 'markdown'); } catch { /* storage is not allowed */ }
  if (form.elements.Place) keepDraft(form, text, tell);
  let equipped;
  const host = {
    form, text, fault, request, send, insert, suggestions, uploadFailed,
    steps: [],
    isTyped: !text.value,
    track: waitForJobs(form, text, tell),
    load: () => loadEditor().then(editor => equipped ??= editor.equip(host)),
    focus: () => (host.editor ?? text).focus({ preventScroll: true }),
  };
  composers.set(form, host);
  takeInput(host);
  if (form.matches('.reply')) dock(host);
  return host;
}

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
  let saved = first, seen = Number(box.dataset.version), timer, saving, sent, other, isStored;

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
    text.dispatchEvent(new Event('change'));
    if (draft.fields) loadEditor().then(editor => editor.fill(more, draft.fields)).then(changed, () => {});
    if (about[0]?.name === 'InReplyTo') answer(form, draft.about, draft.to);
  };

  const store = () => {
    const now = read();
    try {
      const isBegun = now.title || now.body || now.fields !== first.fields;
      isStored = false;
      if (!isBegun) return localStorage.removeItem(key);
      const [to, subject] = ['.answering b', '.subject b'].map(part => form.querySelector(part)?.textContent);
      const carry = { subject, resume, page: form.action, isStyled: !!document.querySelector('link[href^="/look/own/"]') };
      localStorage.setItem(key, JSON.stringify({ ...now, seen, sent: same(now, saved), to, carry }));
      isStored = true;
      text.autocomplete = 'off'; // after "Back", the browser would fill in an older text
    } catch { /* storage is full or not allowed */ }
  };

  const changed = () => {
    store();
    try { if (isStored && !form.elements.Version) sessionStorage.dock = key; } catch { /* carry.js then offers nothing */ }
    tell('');
    // With this address, the page shows the same draft when it is loaded again.
    const address = new URL(location);
    if (name && address.searchParams.get('draft') !== name) {
      address.searchParams.set('draft', name);
      history.replaceState(history.state, '', address);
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

  const stored = () => {
    try { return JSON.parse(localStorage.getItem(key)); } catch { /* storage is not allowed */ }
  };
  const own = stored();
  isStored = !!own;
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
  // The draft may have been continued or posted on another page.
  addEventListener('pageshow', event => {
    sent = false;
    if (!event.persisted || !isStored || other) return;
    const draft = stored() ?? { ...first, title: '', body: '', seen, sent: true };
    if (!form.matches('.reply') || same(draft, read())) return;
    show(draft);
    seen = draft.seen;
    if (draft.sent) saved = read();
  });
  // Only a change that waits is saved. After "Back", the browser fills the form with the text that was already posted.
  document.addEventListener('visibilitychange', () => { if (document.hidden && timer) save(true); });
}

// --- Tools ---------------------------------------------------------------------------------------------------------------

// The events are handled here, so that none is lost while the editor loads.
function takeInput(host) {
  const { form, text, fault, track } = host;
  const load = () => host.load().catch(() => { host.steps = []; });
  const use = step => {
    if (host.editor) return host.editor.run(step);
    host.steps.push({ at: text.selectionStart, ...step });
    return load();
  };
  form.addEventListener('focusin', load);
  if (text.value || form.contains(document.activeElement)) load();
  for (const type of ['compositionstart', 'compositionend', 'focusout'])
    form.addEventListener(type, () => { host.isComposing = type === 'compositionstart'; });
  text.addEventListener('input', ({ inputType, data }) => {
    if (/Paste|Drop/.test(inputType) || (inputType === 'insertText' && data?.length > 2)) host.isTyped = false;
  });
  form.querySelector('[name=preview]')?.addEventListener('click', event => {
    event.preventDefault();
    use({ tool: 'Preview' });
  });
  const bar = form.querySelector('.bar');
  bar.addEventListener('mousedown', event => event.preventDefault()); // the text keeps the focus, and a phone its keyboard
  bar.addEventListener('click', event => {
    const tool = event.target.closest('[data-tool]')?.dataset.tool;
    host.focus();
    if (tool === 'File') form.elements.Files.click();
    else if (tool) use({ tool });
  });
  text.parentElement.addEventListener('keydown', event => {
    // With Cyrillic or Arabic letters, the place of the key counts.
    const tool = { b: 'Bold', i: 'Italic', k: 'Link', enter: 'Post' }[(event.key > '~' ? event.code.slice(3) : event.key).toLowerCase()];
    if (!(event.ctrlKey || event.metaKey) || event.altKey || event.shiftKey || event.isComposing || !tool) return;
    event.preventDefault();
    if (tool === 'Post') form.requestSubmit();
    else use({ tool });
  }, true);

  const take = (files, isAttached) => track(host.load().then(editor => editor.attach(files, isAttached), () => {
    fault.textContent = uploadFailed;
    return false;
  }));
  const given = event => {
    const pasted = event.clipboardData;
    const { files } = pasted ?? event.dataTransfer;
    // Office programs add a picture of a copied text.
    if (files.length && !pasted?.types.includes('text/plain')) take([...files], !pasted);
    else if (pasted?.types.includes('text/html') && !pasted.types.includes('vscode-editor-data')) {
      const [html, plain, rtf] = ['html', 'plain', 'rtf'].map(type => pasted.getData(`text/${type}`).replace(/\r\n?/g, '\n'));
      const at = text.selectionStart;
      host.isTyped = false;
      if (plain) insert(text, plain); // it stays if the editor does not load
      track(use({ pasted: { html, plain, rtf }, at }));
    } else return;
    event.preventDefault();
  };
  text.addEventListener('paste', given);
  text.addEventListener('drop', given);
  form.elements.Files?.addEventListener('change', event => {
    take([...event.target.files], true);
    event.target.value = '';
  });
}

// Returns a function that makes the form wait for a job. If its result is false, the text has lost a file and is not posted.
function waitForJobs(form, text, tell) {
  const jobs = new Set();
  let isWaiting;
  // It comes first, so the draft is still saved meanwhile.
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
  return job => {
    if (!job) return;
    jobs.add(job);
    text.required = false; // a file can be all of the post
    job.finally(() => {
      jobs.delete(job);
      text.required = !jobs.size;
    });
  };
}

// --- Replies and quotes ---------------------------------------------------------------------------------------------------

// Says to which post the reply belongs; an empty id means the topic. The post need not be on the page.
function answer(form, id, author) {
  const note = form.querySelector('.answering');
  if (form.elements.InReplyTo.value === id) return;
  form.elements.InReplyTo.value = id;
  note.hidden = !id;
  note.querySelector('b').textContent = document.querySelector(`a[data-reply="${CSS.escape(id)}"]`)?.dataset.author ?? author ?? '…';
}

// Once used, a form for a reply lies over the page while its author reads on.
function dock(host) {
  const { form, text } = host;
  const raise = () => document.querySelectorAll('.reply').forEach(each => each.classList.toggle('open', each === form));
  text.parentElement.addEventListener('focusin', raise);
  form.querySelector('.minimize, .close')?.addEventListener('click', () => {
    form.classList.remove('open');
    document.getElementById('main').focus({ preventScroll: true });
    import('./carry.js').then(carry => carry.offer(), () => {});
  });
  // It does not cover the end of the post. If the end is not in view, the reader stays at their place in the post.
  host.open = (post, id) => {
    const endIsSeen = post?.querySelector('.post-foot').getBoundingClientRect().top < innerHeight;
    if (id !== undefined && !text.readOnly) {
      answer(form, id);
      form.dispatchEvent(new Event('input'));
    }
    raise();
    host.focus();
    const covered = endIsSeen ? post.getBoundingClientRect().bottom - form.getBoundingClientRect().top : 0;
    if (covered > 0) scrollBy(0, covered + 8);
  };
}

function handleReplies(reply) {
  const button = make('button', 'quote-this', quote);
  button.type = 'button';
  button.hidden = true;
  document.getElementById('main').append(button);
  // An open draft of another topic (carry.js) takes quotes too.
  const target = () => document.querySelector('.reply.open') ?? reply;

  // The selected text of a post. One that is not public must not be quoted.
  const selected = () => {
    const selection = getSelection();
    if (!target() || !selection.rangeCount || selection.isCollapsed) return;
    const [range, rest] = [0, 0].map(() => selection.getRangeAt(0).cloneRange());
    const start = range.startContainer;
    const prose = (start.closest ? start : start.parentElement)?.closest('.post:not(.held) .prose:not(form *)');
    if (!prose) return;
    // A triple click on the last paragraph selects beyond it.
    if (!prose.contains(range.endContainer)) range.setEnd(prose, prose.childNodes.length);
    const post = prose.closest('.post');
    rest.setStartAfter(post);
    if (`${range}`.trim() && !`${rest}`.trim()) return { post, range };
  };
  const add = ({ post, range }) => {
    const host = compose(target());
    const before = host.text.value;
    host.open(post, host.form === reply && !(range && reply.elements.InReplyTo.value) ? post.dataset.id : undefined);
    const job = host.load().then(editor => editor.quote(post, range, before)).catch(() => {
      const words = range ?? post.querySelector('.prose').innerText;
      if (!range && host.form === reply) location.assign(post.querySelector('.post-foot a[href*="quote="]').href);
      else insert(host.text, `\n\n${`${words}`.trim().replace(/^/gm, '> ')}\n\n`, host.text.value.length, host.text.value.length);
    });
    host.track(job);
  };

  document.addEventListener('selectionchange', () => {
    const at = selected()?.range.getBoundingClientRect();
    button.hidden = !at;
    if (!at) return;
    const left = document.dir === 'rtl' ? at.right - button.offsetWidth : at.left;
    button.style.left = `${Math.max(8, Math.min(left, document.documentElement.clientWidth - button.offsetWidth - 8)) + scrollX}px`;
    button.style.top = `${at.bottom + 6 + scrollY}px`;
  });
  button.addEventListener('pointerdown', event => event.preventDefault()); // keeps the selection
  button.addEventListener('click', () => add(selected()));

  document.addEventListener('click', event => {
    const link = event.target.closest('a[data-reply], .answering a, .post-foot a[href*="quote="]');
    const form = link?.closest('.reply') ?? reply;
    if (!link || !form || event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    const post = link.closest('article.post');
    if (link.dataset.reply || !post) compose(form).open(post, link.dataset.reply ?? '');
    else add(post === selected()?.post ? selected() : { post });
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
        loadEditor().then(editor => editor.editHere(post, link, { cancel, request, compose })).catch(() => location.assign(link.href));
      });
      post.querySelector('.parts')?.after(link);
    }
  };
  decorate();
  new MutationObserver(decorate).observe(posts, { childList: true });
}

document.querySelectorAll('form:has(.compose)').forEach(compose);
const reply = document.getElementById('reply');
handleReplies(reply);
if (reply) offerEditing(document.getElementById('posts'));
