// All requests of the board's scripts.

// A machine that fails sends no error, so each request has a deadline. Giving up is not enough: Chromium checks an HTTP/2 connection only
// when it sends a request after 10 s of silence, and replaces it 10 s later. So the page keeps asking until the board answers.

// Milliseconds. Each further attempt has twice the time, because the board or the network may only be slow.
const firstDeadline = 8000;
// So long can an overloaded node make a post wait.
const maxQueueing = 30000;
// Longer than the load balancer waits for a node that converts a file.
const maxUploadSilence = 100000;
// Shorter interruptions get no notice.
const noticeAfter = 1000;
const maxPause = 8000;

/** @type {Promise<void> | undefined} */
export let reconnecting;

/** @param {number} milliseconds */
const sleep = milliseconds => new Promise(done => setTimeout(done, milliseconds));

/**
 * The deadline includes the body.
 * @param {string | URL} address
 * @param {RequestInit} options
 * @param {number} deadline
 */
async function attempt(address, options, deadline) {
  options.signal?.throwIfAborted();
  const life = new AbortController();
  const abort = () => life.abort();
  const timer = setTimeout(abort, deadline);
  options.signal?.addEventListener('abort', abort);
  try {
    const answer = await fetch(address, { ...options, signal: life.signal });
    await answer.clone().arrayBuffer();
    return answer;
  } finally {
    clearTimeout(timer);
  }
}

// A proxy can redirect to its sign-in, which is an answer too.
const isReachable = () =>
  attempt('/health/live', { cache: 'no-store', redirect: 'manual' }, firstDeadline).then(answer => answer.status < 500, () => false);

async function waitForBoard() {
  // The error page has no notice.
  const notice = document.getElementById('reconnecting');
  const timer = setTimeout(() => notice?.replaceChildren(`${notice.dataset.text}`), noticeAfter);
  for (let pause = 500; !(await isReachable()); pause = Math.min(pause * 2, maxPause)) await sleep(pause * (0.5 + Math.random()));
  clearTimeout(timer);
  notice?.replaceChildren();
  reconnecting = undefined;
}

/** Ends when the board answers. Until then the page says that it is reconnecting. */
export function reconnect() {
  reconnecting ??= waitForBoard();
  return reconnecting;
}

/**
 * Like fetch. A request that gets no answer is sent again when the board is back. An error status is an answer.
 * @param {string | URL} address
 * @param {RequestInit & { attempts?: number, deadline?: number }} options A request with a method has one attempt. Give it more only if it
 *   takes effect once.
 */
export async function request(address, options = {}) {
  for (let { attempts = options.method ? 1 : 3, deadline = firstDeadline } = options; ; deadline *= 2) {
    try {
      return await attempt(address, options, deadline);
    } catch (error) {
      options.signal?.throwIfAborted();
      const back = reconnect();
      if (--attempts < 1) throw error;
      await back;
    }
  }
}

/**
 * Why the board has refused a form (RefusedForm.cs).
 * @param {Document} page Its answer.
 */
export const refusalIn = page => page.querySelector('meta[name=refusal]')?.getAttribute('content') ?? null;

/**
 * Shows that reason instead of an earlier one. False if the answer has none.
 * @param {Document} page
 * @param {Element | null} place
 */
export function showRefusal(page, place) {
  document.querySelector('.refusal')?.remove();
  const textContent = refusalIn(page);
  if (!textContent || !place) return false;
  const reason = Object.assign(document.createElement('span'), { className: 'fault refusal', role: 'alert', textContent });
  const link = page.getElementById('new-place');
  link?.removeAttribute('class');
  if (link) reason.append(' ', link);
  place.append(reason);
  return true;
}

/**
 * Posts a file once. It can take any time while its bytes move, which fetch would not report.
 * @param {string} address
 * @param {Blob | FormData | undefined} body
 * @param {{ headers?: Record<string, string>, signal?: AbortSignal, report?: (sent: ProgressEvent) => void }} options
 * @returns {Promise<XMLHttpRequest>} With the status 0 if there is no answer.
 */
export async function postFile(address, body, { headers = {}, signal, report }) {
  signal?.throwIfAborted();
  const answer = new XMLHttpRequest();
  const abort = () => answer.abort();
  let timer = setTimeout(abort, maxUploadSilence);
  answer.open('POST', address);
  for (const header of Object.entries(headers)) answer.setRequestHeader(...header);
  answer.upload.addEventListener('progress', event => {
    clearTimeout(timer);
    timer = setTimeout(abort, maxUploadSilence);
    report?.(event);
  });
  signal?.addEventListener('abort', abort);
  answer.send(body);
  await new Promise(done => answer.addEventListener('loadend', done));
  signal?.removeEventListener('abort', abort);
  clearTimeout(timer);
  signal?.throwIfAborted();
  if (!answer.status) void reconnect();
  return answer;
}

/**
 * The browser sends forms, and the page lives until the answer comes. While the board is known to be away, the first form waits, and no
 * other is taken. A form without an answer is sent again if the board saves it once: if it has a key, or edits a post.
 */
export function watchForms() {
  /** @type {SubmitEvent | undefined} */
  let waiting;
  let isHeld = false;
  window.addEventListener('submit', async event => {
    const form = /** @type {HTMLFormElement} */ (event.target);
    if (isHeld || (reconnecting && document.querySelector('.compose [readonly]'))) event.preventDefault();
    // Nothing tells whether the files of a form are still moving.
    if (event.defaultPrevented || form.method !== 'post' || [...form.querySelectorAll('input')].some(field => field.files?.length)) return;
    const savesOnce = form.querySelector('[name=FormKey], [name=Place]') && !event.submitter?.hasAttribute('formaction');
    // With another text, the next attempt would be a second post.
    const locked = savesOnce ? form.querySelectorAll('[name]:read-write') : [];
    for (const field of locked) field.setAttribute('readonly', '');
    waiting = event;
    const cancel = () => {
      for (const field of locked) field.removeAttribute('readonly');
      waiting = undefined;
    };
    addEventListener('pagehide', cancel);
    // Escape makes the browser stop sending.
    window.addEventListener('keydown', event => event.key === 'Escape' && !event.defaultPrevented && !isHeld && cancel());
    if (reconnecting) event.preventDefault();
    else {
      await sleep(firstDeadline);
      await Promise.race([reconnect(), sleep(firstDeadline)]);
      if (!reconnecting) await sleep(maxQueueing);
      if (waiting !== event || !savesOnce) return;
      // Otherwise the browser would replace the page with its error page in the end.
      stop();
    }
    isHeld = true;
    await reconnect();
    isHeld = false;
    if (waiting !== event || (savesOnce && !form.isConnected)) return;
    if (!form.isConnected) document.body.append(form); // its menu was closed
    delete form.dataset.sent; // this is no double click (board.js)
    form.requestSubmit(event.submitter);
  });
}
