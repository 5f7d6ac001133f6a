// Helps people write: drafts, formatting, files, suggestions, preview, quotes, and editing in place. All forms also work without it.

const me = document.querySelector('.me')?.pathname.slice(3);
const [draftSaved, onlyHere, elsewhere, useOther, cancel, edit, quote, suggestions, tooLarge, uploadFailed] =
  document.querySelector('.compose').dataset.words.split('|');

function make(tag, className, textContent = '') {
  return Object.assign(document.createElement(tag), { className, textContent });
}

// Sends a request with the key of the form. It fails if the session has ended.
const send = (form, what, fields, options) => fetch(`/write/${what}`, {
  method: 'POST',
  redirect: 'error',
  headers: { RequestVerificationToken: form.elements.__RequestVerificationToken.value },
  body: new URLSearchParams(fields),
  ...options,
});

// Replaces a part of the text. Unlike an assignment, this can be undone with the keyboard.
function insert(text, value, from = text.selectionStart, to = text.selectionEnd) {
  text.focus();
  text.setSelectionRange(from, to);
  if (document.execCommand(value ? 'insertText' : 'delete', false, value)) return;
  text.setRangeText(value, from, to, 'end');
  text.dispatchEvent(new Event('input', { bubbles: true }));
}

function compose(form) {
  const text = form.elements.Body;
  const state = make('span', 'hint');
  const tell = message => { state.textContent = message; };
  [...form.querySelectorAll('.actions')].at(-1).append(state);
  keepDraft(form, text, tell);
  format(form, text);
  takeFiles(form, text, tell);
  suggest(text, form.querySelector('.compose .names'), /(?:^|[\s("'>])([@#])([\p{L}\p{N}._-]{0,30})$/u);
  preview(form, text);
}

// --- Drafts --------------------------------------------------------------------------------------------------------------

// Each change is saved in this browser at once, and on the servers after a few seconds. The server numbers its versions.
function keepDraft(form, text, tell) {
  const box = form.querySelector('.compose');
  const { Title: title, Place: { value: place } } = form.elements;
  // The same fields as in DraftForm. Only the form for a new topic can have two of them.
  const about = ['In', 'InReplyTo', 'Version', 'To', 'Audience'].map(name => form.elements[name]).filter(Boolean);
  const key = `draft:${me}:${place}`;
  const read = () => ({ title: title?.value ?? '', about: about.map(field => field.value).join(' '), body: text.value });
  const same = (a, b) => a.title === b.title && a.about === b.about && a.body === b.body;
  let saved = read(), seen = Number(box.dataset.version), timer, request, sent, other;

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
    if (about[0]?.name === 'InReplyTo') answer(form, draft.about);
  };

  const store = () => {
    const now = read();
    try {
      if (now.title || now.body) localStorage.setItem(key, JSON.stringify({ ...now, seen, sent: same(now, saved) }));
      else localStorage.removeItem(key);
    } catch { /* storage is full or not allowed */ }
  };

  const changed = () => {
    store();
    tell('');
    if (!other) timer ??= setTimeout(save, 3000);
  };

  async function save(leaving) {
    clearTimeout(timer);
    timer = undefined;
    const now = read();
    if (request || sent || other || same(now, saved)) return;
    let wait = 3000;
    request = new AbortController();
    try {
      const reply = await send(form, 'draft', { Place: place, Title: now.title, About: now.about, Body: now.body, Seen: seen },
        { keepalive: leaving === true, signal: request.signal });
      if (!reply.ok) throw new Error();
      const draft = await reply.json();
      seen = draft.version;
      if (draft.body === null) {
        saved = now;
        store();
        tell(draftSaved);
      } else if (draft.title || draft.body) offer(draft);
    } catch {
      tell(onlyHere);
      wait = 15000;
    }
    request = undefined;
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
    request?.abort();
  });
  addEventListener('pageshow', () => { sent = false; });
  // Only a change that waits is saved. After "Back", the browser fills the form with the text that was already posted.
  document.addEventListener('visibilitychange', () => { if (document.hidden && timer) save(true); });
}

// --- Formatting -----------------------------------------------------------------------------------------------------------

function format(form, text) {
  const around = (before, after = before) => {
    const [from, to] = [text.selectionStart, text.selectionEnd];
    insert(text, before + text.value.slice(from, to) + after);
    text.setSelectionRange(from + before.length, to + before.length);
  };
  const lines = mark => {
    const from = text.value.lastIndexOf('\n', text.selectionStart - 1) + 1;
    insert(text, text.value.slice(from, text.selectionEnd).replace(/^/gm, mark), from);
  };
  const tools = {
    Bold: () => around('**'),
    Italic: () => around('*'),
    Code: () => (text.value.slice(text.selectionStart, text.selectionEnd).includes('\n') ? around('```\n', '\n```') : around('`')),
    Quote: () => lines('> '),
    List: () => lines('- '),
    Link: () => around('[', '](https://)'),
    File: () => form.elements.Files.click(),
  };
  const keys = { b: tools.Bold, i: tools.Italic, k: tools.Link, Enter: () => form.requestSubmit() };
  form.addEventListener('click', event => tools[event.target.closest('[data-tool]')?.dataset.tool]?.());
  // One stop for the Tab key; the arrow keys lead to the other tools.
  form.querySelector('.bar').addEventListener('keydown', event => {
    const by = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
    if (!by || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    const all = [...event.currentTarget.children];
    const next = all.at((all.indexOf(event.target) + by) % all.length);
    for (const tool of all) tool.tabIndex = tool === next ? 0 : -1;
    next.focus();
  });
  text.addEventListener('keydown', event => {
    if (!(event.ctrlKey || event.metaKey) || event.altKey || event.shiftKey || !Object.hasOwn(keys, event.key)) return;
    event.preventDefault();
    keys[event.key]();
  });
}

// --- Files ----------------------------------------------------------------------------------------------------------------

// Files that are pasted, dropped or chosen are uploaded one after the other. Their links replace a mark in the text.
function takeFiles(form, text, tell) {
  const fault = make('span', 'fault');
  fault.role = 'alert';
  form.querySelector('.compose').after(fault);
  let waiting = Promise.resolve(), number = 0;

  const upload = (file, mark) => new Promise(done => {
    const request = new XMLHttpRequest();
    request.open('POST', `/write/file?name=${encodeURIComponent(file.name)}`);
    request.setRequestHeader('RequestVerificationToken', form.elements.__RequestVerificationToken.value);
    request.upload.addEventListener('progress', event => tell(`${file.name}: ${Math.round(100 * event.loaded / event.total)} %`));
    request.addEventListener('loadend', () => {
      const ok = request.status === 200;
      const at = text.value.indexOf(mark);
      if (at >= 0) insert(text, ok ? request.response : '', at, at + mark.length);
      else if (ok) insert(text, request.response);
      tell('');
      if (!ok) {
        let why;
        try { why = JSON.parse(request.response).detail; } catch { /* the connection was lost */ }
        fault.textContent = `${file.name}: ${why ?? uploadFailed}`;
      }
      number--;
      done();
    });
    request.send(file);
  });

  const take = files => {
    fault.textContent = '';
    for (const file of files) {
      if (file.size > form.querySelector('.compose').dataset.max) {
        fault.textContent = `${file.name}: ${tooLarge}`;
        continue;
      }
      const mark = `![${file.name} …]()`;
      // In an indented line, which is code, the link would be shown as text.
      const line = text.value.slice(0, text.selectionStart).split('\n').at(-1);
      insert(text, /^( {4}|\t)/.test(line) ? `\n\n${mark}` : mark);
      number++;
      waiting = waiting.then(() => upload(file, mark));
    }
  };

  const given = event => {
    const files = (event.clipboardData ?? event.dataTransfer).files;
    // Office programs add a picture of a copied text.
    if (!files.length || event.clipboardData?.types.includes('text/plain')) return;
    event.preventDefault();
    take(files);
  };
  text.addEventListener('paste', given);
  text.addEventListener('drop', given);
  form.elements.Files.addEventListener('change', event => {
    take([...event.target.files]);
    event.target.value = '';
  });
  form.addEventListener('submit', event => {
    if (!number) return;
    event.preventDefault();
    waiting.then(() => {
      delete form.dataset.sent; // board.js prevents double clicks
      form.requestSubmit(event.submitter);
    });
  });
}

// --- Suggestions ------------------------------------------------------------------------------------------------------------

let channels;

// @ suggests people, first those on the page; # suggests channels. Fields for recipients need no sign.
function suggest(text, list, pattern) {
  const count = make('span', 'sr');
  count.role = 'status';
  list.after(count);
  let from, chosen, asked = 0;

  const close = () => {
    asked++;
    list.hidden = true;
    text.removeAttribute('aria-activedescendant');
  };
  const choose = item => {
    chosen?.removeAttribute('aria-selected');
    chosen = item;
    chosen.ariaSelected = 'true';
    chosen.scrollIntoView({ block: 'nearest' });
    text.setAttribute('aria-activedescendant', chosen.id);
  };
  const accept = item => {
    insert(text, `${item.dataset.value} `, from, text.selectionEnd);
    close();
  };

  const find = async (sign, begin) => {
    const low = begin.toLowerCase();
    if (sign === '#') {
      channels ??= fetch('/write/channels').then(answer => answer.json());
      return (await channels).filter(each => `${each.name} ${each.title}`.toLowerCase().includes(low))
        .map(each => [`[#${each.title.replace(/[\\[\]]/g, '\\$&')}](/c/${each.name})`, each.title]);
    }
    // For a list of recipients, the authors on the page are already there, or have left.
    const here = sign ? [...document.querySelectorAll('.post .author')].map(link => link.textContent) : [];
    const all = begin ? await (await fetch(`/write/people?q=${encodeURIComponent(begin)}`)).json() : [];
    return [...new Set([...here.reverse().filter(name => name.toLowerCase().startsWith(low)), ...all])]
      .map(name => [sign ? mention(name) : `${name},`, name]);
  };

  text.addEventListener('input', async () => {
    const [, sign, begin] = pattern.exec(text.value.slice(0, text.selectionStart)) ?? [];
    close();
    if (begin === undefined || (sign === '#' && !begin)) return;
    const question = asked;
    const names = await find(sign, begin).catch(() => []);
    if (question !== asked || !names.length) return;
    from = text.selectionStart - begin.length - sign.length;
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
  });
  text.addEventListener('keydown', event => {
    if (list.hidden || event.ctrlKey || event.isComposing) return;
    const actions = {
      ArrowDown: () => choose(chosen.nextElementSibling ?? list.firstElementChild),
      ArrowUp: () => choose(chosen.previousElementSibling ?? list.lastElementChild),
      Enter: () => accept(chosen),
      Tab: () => accept(chosen),
      Escape: close,
    };
    if (!Object.hasOwn(actions, event.key)) return;
    event.preventDefault();
    actions[event.key]();
  });
  text.addEventListener('blur', close);
  // The field keeps the focus.
  list.addEventListener('pointerdown', event => {
    event.preventDefault();
    const item = event.target.closest('li');
    if (item) accept(item);
  });
  text.setAttribute('aria-autocomplete', 'list');
  text.setAttribute('aria-controls', list.id);
}

const mention = name => (/^[\p{L}\p{N}._~-]+$/u.test(name) ? `@${name}` : `@"${name}"`);

// --- Preview ---------------------------------------------------------------------------------------------------------------

function preview(form, text) {
  const panel = form.querySelector('.preview');
  const button = form.querySelector('[name=preview]');
  let timer, shown;
  const update = async () => {
    timer = undefined;
    if (panel.hidden || shown === text.value) return;
    shown = text.value;
    const answer = await send(form, 'preview', { Body: shown }).catch(() => null);
    if (answer?.ok)
      panel.firstElementChild.replaceChildren(...new DOMParser().parseFromString(await answer.text(), 'text/html').body.childNodes);
    if (shown !== text.value) later();
  };
  const later = () => { timer ??= setTimeout(update, 700); };
  button.ariaPressed = !panel.hidden;
  button.addEventListener('click', event => {
    event.preventDefault();
    panel.hidden = !panel.hidden;
    button.ariaPressed = !panel.hidden;
    update();
  });
  text.addEventListener('input', later);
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
  // The post in which text is selected.
  const selected = () => {
    const selection = getSelection();
    if (selection.isCollapsed || !selection.toString().trim()) return null;
    const [prose, end] = [selection.anchorNode, selection.focusNode]
      .map(node => (node.closest ? node : node.parentElement)?.closest('.prose'));
    return prose && prose === end ? prose.closest('article.post') : null;
  };
  const quoteSelected = post => {
    const words = getSelection().toString().trim().replace(/^/gm, '> ');
    add(`${mention(post.querySelector('.author').textContent)}\n${words}\n\n`, post);
    getSelection().removeAllRanges();
  };

  document.addEventListener('selectionchange', () => {
    button.hidden = !selected();
    if (button.hidden) return;
    const at = getSelection().getRangeAt(0).getBoundingClientRect();
    button.style.left = `${Math.max(8, Math.min(at.left, document.documentElement.clientWidth - button.offsetWidth - 8)) + scrollX}px`;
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
      const words = await fetch(`/write/quote?post=${post.dataset.id}`).catch(() => null);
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
        editHere(post, link);
      });
      post.querySelector('.parts')?.after(link);
    }
  };
  decorate();
  new MutationObserver(decorate).observe(posts, { childList: true });
}

async function editHere(post, link) {
  if (post.querySelector('form')) return;
  const page = await fetch(link.pathname).then(answer => answer.text()).catch(() => '');
  const form = new DOMParser().parseFromString(page, 'text/html').getElementById('edit');
  if (!form) return location.assign(link.href);
  const prose = post.querySelector('.prose');
  const back = make('button', 'quiet', cancel);
  back.type = 'button';
  back.addEventListener('click', () => {
    form.remove();
    prose.hidden = false;
    link.focus();
  });
  prose.after(form);
  prose.hidden = true;
  form.querySelector('.actions').append(back);
  compose(form);
  form.elements.Body.focus();
}

document.querySelectorAll('form:has(.compose)').forEach(compose);
// The names of recipients are separated by commas.
const recipients = /(?:^|,)\s*()([^\s,][^,]{0,30})$/;
document.querySelectorAll('.suggests').forEach(box => suggest(box.querySelector('input'), box.querySelector('.names'), recipients));
const reply = document.getElementById('reply');
if (reply) {
  handleReplies(reply);
  offerEditing(document.getElementById('posts'));
}
