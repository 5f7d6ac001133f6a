// Sends the form of a post, so that a lost connection does not end on the browser's error page, and a reply appears without a new page.
// The board saves a form once, however often it is sent (FormKey). draft.js loads this.

/**
 * @typedef {object} Posted See PostedAnswer.cs.
 * @property {string} address
 * @property {Reply | null} reply
 */
/** @typedef {{ html: string, formKey: string, draftVersion: number, notice: string | null, following: string | null }} Reply */
/** @typedef {{ shown(): HTMLElement[], at(post: Element): string, goAhead(): void }} Reading See reading.js. */

/** @type {typeof import('./request.js')} */
const requests = await import(`${document.querySelector('link[href^="/js/request.js"]')?.getAttribute('href')}`);
const readingScript = document.querySelector('script[src^="/js/reading.js"]')?.getAttribute('src');
/** @type {Reading | undefined} */
const reading = readingScript ? await import(readingScript) : undefined;

// Milliseconds, as in watchForms: after so long a silence the page asks whether the board is there, and waits as long for that answer.
const silence = 8000;
// An overloaded node can make a post wait 30 s.
const deadline = 46000;
// If so many attempts fail although the board answers other requests, the browser can better tell why.
const maxAttempts = 5;
// Letters. Browsers complete a request of up to 64 KiB after its page was left.
const maxKeptAlive = 15000;

/**
 * Why a reply was refused. Asking for the page with this reason would count against the author's limits a second time.
 * @param {Response} answer
 */
async function reasonIn(answer) {
  if (![403, 404, 413, 422, 429].includes(answer.status)) return null;
  const page = new DOMParser().parseFromString(await answer.text(), 'text/html');
  // The whole error page has the text and the link to the new place.
  if (answer.status <= 404) return page.getElementById('new-place') ? null : requests.refusalIn(page);
  return page.querySelector('#reply .field-validation-error')?.textContent || null;
}

/**
 * @param {HTMLFormElement} form
 * @param {FormData} body
 * @param {AbortSignal} stopped
 * @returns {Promise<Posted | string | null>} A string is the reason for a refusal. Null if the answer is another page.
 */
async function post(form, body, stopped) {
  const keepalive = `${body.get('Body')}`.length < maxKeptAlive;
  for (let attempts = 0; attempts < maxAttempts; attempts++) {
    await requests.reconnecting;
    if (stopped.aborted) break;
    const attempt = new AbortController();
    const timers = [setTimeout(requests.reconnect, silence), setTimeout(() => requests.reconnecting && attempt.abort(), 2 * silence)];
    try {
      const headers = { Accept: 'application/json' };
      const answer = await requests.request(form.action,
        { method: 'POST', body, headers, redirect: 'manual', keepalive, deadline, signal: attempt.signal });
      return answer.ok && answer.headers.get('Content-Type')?.startsWith(headers.Accept) ? await answer.json() : await reasonIn(answer);
    } catch {
      // The next attempt waits for the board.
    } finally {
      timers.forEach(clearTimeout);
    }
  }
  return null;
}

/**
 * Like a redirect, it also loads the page that is open.
 * @param {URL} address
 */
function leaveFor(address) {
  if (address.pathname + address.search !== location.pathname + location.search) return location.assign(address);
  history.replaceState(null, '', address);
  location.reload();
}

/**
 * The posts between the reader's place and their reply stay unread.
 * @param {HTMLElement} posts
 * @param {Element} reply
 */
function skipUnread(posts, reply) {
  const [read, readOn] = [`p-${posts.dataset.read}`, 'read-on'].map(id => document.getElementById(id));
  const next = read && reading?.shown().find(each => reading.at(each) > reading.at(read));
  if (!reading || !readOn || !next || next === reply) return;
  if (reading.at(next) > reading.at(readOn)) {
    readOn.dataset.at = reading.at(next);
    readOn.querySelector('a')?.setAttribute('href', `?at=${next.dataset.id}${next.matches('.moved') ? '&old=1' : ''}#${next.id}`);
  }
  reading.goAhead();
}

/** @param {string} state The word for a topic that the reader follows. */
function showFollowing(state) {
  document.querySelector('.head .levels summary')?.lastChild?.replaceWith(` ${state}`);
  for (const button of document.querySelectorAll('#attention button')) button.ariaPressed = `${button.matches('[value=follow]')}`;
}

/**
 * @param {HTMLFormElement} form
 * @param {Reply} reply
 * @param {string} id That of its element.
 * @returns {(() => void) | null} Brings the reply into view. Null if it belongs on another page.
 */
function show(form, reply, id) {
  const posts = document.getElementById('posts');
  // The form can have the draft of a merged topic, or the errors of an earlier attempt.
  const isPlain = form.querySelector(`[name=Place][value="reply-${location.pathname.split('/')[2]}"]`)
    && !form.querySelector('[data-typed=yes]');
  if (form.id !== 'reply' || !isPlain || !posts?.dataset.live) return null;
  posts.dispatchEvent(new CustomEvent('own-post', { detail: reply.html }));
  const shown = document.getElementById(id);
  if (!shown) return null;
  form.classList.remove('open');
  form.querySelector('[name=FormKey]')?.setAttribute('value', reply.formKey);
  if (!form.elements.namedItem('IsAnother'))
    form.prepend(Object.assign(document.createElement('input'), { type: 'hidden', name: 'IsAnother', value: 'true' }));
  /** @type {HTMLElement | null} */ (form.querySelector('[name=preview][aria-pressed=true]'))?.click();
  form.querySelector('.editor .fault')?.replaceChildren();
  for (const old of document.querySelectorAll('.resume.own, #posts > .notice')) old.remove();
  if (reply.notice)
    shown.before(Object.assign(document.createElement('p'), { className: 'notice', role: 'status', textContent: reply.notice }));
  if (reply.following) showFollowing(reply.following);
  shown.tabIndex = -1;
  return () => {
    shown.focus({ preventScroll: true });
    shown.scrollIntoView({ behavior: 'instant' });
    skipUnread(posts, shown);
  };
}

/**
 * @param {HTMLFormElement} form
 * @param {HTMLTextAreaElement} text
 * @param {(draftVersion: number) => void} empty Prepares the form for the next reply.
 * @param {() => void} resume Keeps the text as a draft again.
 */
export function takeOver(form, text, empty, resume) {
  let isSending = false;
  let isHandedBack = false;

  /** @param {HTMLElement | null} submitter */
  async function send(submitter) {
    const body = new FormData(form);
    // Only a new page can keep unread the posts that have arrived out of sight.
    const isCurrent = !document.querySelector('#arrived:not([hidden])');
    // With another text, the next attempt would be a second post.
    const locked = form.querySelectorAll('[name]:read-write');
    /** @param {boolean} isBusy */
    const lock = isBusy => {
      isSending = isBusy;
      form.ariaBusy = isBusy ? 'true' : null;
      for (const field of locked) field.toggleAttribute('readonly', isBusy);
      // The next press is no double click (board.js).
      if (!isBusy) delete form.dataset.sent;
    };
    const life = new AbortController();
    const { signal } = life;
    signal.addEventListener('abort', () => lock(false));
    addEventListener('pagehide', () => life.abort(), { signal });
    window.addEventListener('keydown', event => event.key === 'Escape' && !event.defaultPrevented && life.abort(), { signal });
    lock(true);
    const posted = await post(form, body, signal);
    // After Escape, the post can still have been saved. The form is then emptied, unless its author has gone on writing.
    if (signal.aborted && (!posted || isSending || text.value !== body.get('Body'))) return;
    if (!posted) {
      life.abort();
      isHandedBack = true;
      form.requestSubmit(submitter?.isConnected ? submitter : null);
      isHandedBack = false;
      return;
    }
    if (typeof posted === 'string') {
      life.abort();
      form.classList.add('open');
      form.querySelector('.field-validation-error')?.replaceChildren();
      form.querySelector('.editor > .fault')?.replaceChildren(posted);
      return resume();
    }
    const address = new URL(posted.address, location.href);
    const reveal = posted.reply && isCurrent && show(form, posted.reply, address.hash.slice(1));
    if (!posted.reply || !reveal) return leaveFor(address);
    life.abort();
    empty(posted.reply.draftVersion);
    reveal(); // after all changes, so that the page is laid out once
    // The next page would otherwise delete the copy of a new draft (board.js).
    // biome-ignore lint/suspicious/noDocumentCookie: pages without HTTPS have no cookieStore
    document.cookie = 'connect-posted=; path=/; max-age=0';
  }

  // On the document, so that the editor has completed the text before. A text that is locked is already being sent by the browser.
  document.addEventListener('submit', event => {
    const { target, submitter, defaultPrevented } = event;
    if (target !== form) return;
    if (isSending) return event.preventDefault();
    if (defaultPrevented || isHandedBack || text.readOnly || submitter?.matches('[name], [formaction]')) return;
    event.preventDefault();
    void send(submitter);
  });
  form.dataset.sends = 'yes';
}
