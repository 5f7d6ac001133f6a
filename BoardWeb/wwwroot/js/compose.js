// Helps people write: drafts, quotes, and editing in place. All forms also work without it. Every topic page of a member loads this script,
// so the tools that only writers need are in the editor (BoardWeb/Editor), which loads on first use.

const me = document.querySelector('.me')?.pathname.slice(3);
const [, , , , , edit, quote, suggestions, waits, uploadFailed] = document.querySelector('.compose').dataset.words.split('|');

function make(tag, className, textContent = '') {
  return Object.assign(document.createElement(tag), { className, textContent });
}

const board = import(document.querySelector('script[src^="/js/board.js"]').src);
export const request = async (address, options) => (await board).request(address, options);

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

// A browser does not ask again for an address whose import has failed.
let attempts = 0, loading;
function loadEditor() {
  const { bundle, styles: href } = document.querySelector('.compose').dataset;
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
  let equipped;
  const host = {
    form, text, fault, request, send, insert, suggestions, uploadFailed,
    steps: [],
    track: waitForJobs(form, text, tell),
    load: () => loadEditor().then(editor => equipped ??= editor.equip(host)),
    focus: () => (host.editor ?? text).focus({ preventScroll: true }),
  };
  if (form.elements.Place) host.restored = watchDraft(host, tell);
  composers.set(form, host);
  takeInput(host);
  if (form.matches('.reply')) dock(host);
  return host;
}

// --- Drafts --------------------------------------------------------------------------------------------------------------

// draft.js keeps drafts. Until it has loaded, which needs the network, the text is saved in this browser.
function watchDraft(host, tell) {
  const { form, text } = host;
  const { Title: title, Place: { value: place } } = form.elements;
  // The same fields as in DraftForm. Only the form for a new topic can have two of them.
  const about = ['In', 'InReplyTo', 'Version', 'To', 'Audience'].map(name => form.elements[name]).filter(Boolean);
  const key = `draft:${me}:${place}`;
  const more = [...form.querySelectorAll('.fields [name], [name=Moderators], [name=Reason]')];
  const read = () => ({
    title: title?.value ?? '',
    about: about.map(field => field.value).join(' '),
    body: text.value,
    fields: `${new URLSearchParams(more.filter(f => f.checked || f.type !== 'checkbox').map(f => [f.name, f.value]))}`,
  });
  const stored = () => {
    try { return JSON.parse(localStorage.getItem(key)); } catch { /* storage is not allowed */ }
  };
  const watched = { form, text, title, about, more, key, read, stored, tell, answer, send, board, first: read(), own: stored() };
  let loading, forget;
  const load = (attempt = 0) => import(`./draft.js#${attempt}`).then(draft => {
    forget = draft.keepDraft(watched);
  }, () => setTimeout(load, 3000, attempt + 1));
  const start = () => loading ??= load();
  host.discard = () => start().then(() => forget?.());
  form.addEventListener('focusin', start);
  form.addEventListener('input', () => {
    watched.isChanged = true;
    start();
    try {
      if (!forget && !watched.own) localStorage.setItem(key, JSON.stringify({ ...read(), seen: +text.parentElement.dataset.version }));
    } catch { /* storage is full or not allowed */ }
  });
  if (watched.own || text.value || title) return start();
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
  text.addEventListener('change', load); // draft.js has filled it
  text.addEventListener('beforeinput', () => { host.isTyped ??= !text.value; });
  if (text.value || form.contains(document.activeElement)) load();
  for (const type of ['compositionstart', 'compositionend', 'beforeinput', 'focusout'])
    form.addEventListener(type, event => { host.isComposing = type === 'compositionstart' || event.isComposing; });
  text.addEventListener('input', ({ inputType, data }) => {
    if (!inputType || /Paste|Drop/.test(inputType) || (inputType === 'insertText' && data?.length > 2)) host.isTyped = false;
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
    // A plain text can be code or a letter.
    else if (pasted) {
      const [html, plain, rtf] = ['html', 'plain', 'rtf'].map(type => pasted.getData(`text/${type}`).replace(/\r\n?/g, '\n'));
      const at = text.selectionStart;
      host.isTyped = false;
      if (plain) insert(text, plain); // it stays if the editor does not load
      const [details, isMarkdown] = [pasted.getData('vscode-editor-data'), pasted.types.includes('text/markdown')];
      track(use({ pasted: { html, plain, rtf, details, isMarkdown }, at }));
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
    const results = await Promise.all(jobs).catch(() => [false]);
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
  // A draft of another topic that was opened here (carry.js) takes quotes too.
  const target = () => document.querySelector('.reply.open') ?? document.querySelector('.resume.carried ~ #carried') ?? reply;

  const add = ({ post, range }) => {
    const host = compose(target());
    const before = host.text.value;
    host.open(post, host.form === reply && !(range && reply.elements.InReplyTo.value) ? post.dataset.id : undefined);
    // Without the editor, the server quotes the whole post. It may not have the latest text.
    const link = host.form === reply && post.querySelector('.post-foot a[href*="quote="]');
    host.track(host.load().then(editor => editor.quote(post, range, before))
      .catch(() => !host.text.value && link && location.assign(link.href)));
  };

  // The result tells the selected text of a post. If the script fails, whole posts are quoted.
  let quoting;
  const loadQuoting = () => quoting ??= import('./quoting.js').then(({ offer }) => offer(quote, target, add), () => {});
  document.addEventListener('selectionchange', () => getSelection().isCollapsed || loadQuoting());

  document.addEventListener('click', event => {
    const link = event.target.closest('a[data-reply], .answering a, .post-foot a[href*="quote="]');
    const form = link?.closest('.reply') ?? reply;
    if (!link || !form || event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    const post = link.closest('article.post');
    if (link.dataset.reply || !post) compose(form).open(post, link.dataset.reply ?? '');
    else if (getSelection().isCollapsed) add({ post });
    else loadQuoting().then(selected => add(post === selected?.()?.post ? selected() : { post }));
  });
}

// --- Editing in place ------------------------------------------------------------------------------------------------------

// Adds a link to the user's own posts, and to shared ones. It opens the form of the post's own page.
function offerEditing(posts) {
  const decorate = () => {
    for (const post of posts.querySelectorAll(`.post:not(.deleted, [data-own]):has(.author[href="/u/${me}"], .coauthors)`)) {
      post.dataset.own = 'yes';
      const link = make('a', '', edit);
      link.href = `/p/${post.dataset.id}#edit`;
      link.addEventListener('click', event => {
        if (event.ctrlKey || event.metaKey || event.shiftKey) return;
        event.preventDefault();
        loadEditor().then(editor => editor.editHere(post, link, { request, compose })).catch(() => location.assign(link.href));
      });
      post.querySelector('.parts')?.after(link);
    }
    // A page that had no tasks lacks their script.
    if (!document.getElementById('tick') && posts.querySelector('.tick')) import('/js/tasks.js').catch(() => {});
  };
  decorate();
  new MutationObserver(decorate).observe(posts, { childList: true });
}

// board.js has fetched the editor. On a cheap phone, starting it takes as long again.
addEventListener('ahead', () => loadEditor().then(() => import('/js/popup.js')).catch(() => {}));

document.querySelectorAll('form:has(.compose)').forEach(compose);
const reply = document.getElementById('reply');
handleReplies(reply);
if (reply) offerEditing(document.getElementById('posts'));
