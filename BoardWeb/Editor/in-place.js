// Edits a post in its topic. Errors and conflicts come back into the same place.

import { part } from './elements.js';

/** @import { Host } from './main.js' */
/** @typedef {{ request: Host['request'], compose(form: HTMLElement): Host }} Provided By compose.js. */

/** The next form must not get the draft of a cancelled one. */
let discarding = Promise.resolve();

/** @param {Response} answer */
const pageOf = async answer => new DOMParser().parseFromString(await answer.text(), 'text/html');

/** @param {Response} answer */
const formIn = async answer => /** @type {HTMLFormElement | null} */ ((await pageOf(answer)).getElementById('edit'));

/**
 * Like a redirect, it also loads the page that is open.
 * @param {string} address
 * @param {Element} post
 */
function leaveFor(address, post) {
  const target = new URL(address);
  if (target.pathname.startsWith('/t/')) target.hash = post.id;
  if (target.pathname + target.search !== location.pathname + location.search) return location.assign(target);
  history.replaceState(history.state, '', target);
  location.reload();
}

/**
 * @param {Element} post
 * @param {HTMLFormElement} form It is in the post.
 * @param {() => void} close Shows the text again.
 * @param {Provided} provided
 */
function run(post, form, close, provided) {
  const host = provided.compose(form);
  const life = new AbortController();
  form.querySelector('[name=discard]')?.addEventListener('click', event => {
    event.preventDefault();
    if (host.text.readOnly) return;
    life.abort();
    form.remove();
    close();
    discarding = host.discard();
  });

  /** @param {Event} event */
  async function save(event) {
    if (event.target !== form || /** @type {SubmitEvent} */ (event).submitter?.hasAttribute('formaction')) return;
    event.preventDefault();
    if (host.text.readOnly) return;
    host.text.readOnly = true;
    const answer = await provided.request(form.action, { method: 'POST', body: new FormData(form) }).catch(() => undefined);
    if (answer?.redirected) return leaveFor(answer.url, post);
    const again = answer && (await formIn(answer));
    life.abort();
    if (again) {
      form.replaceWith(again);
      return run(post, again, close, provided);
    }
    // The browser repeats it, and shows the other answers. The board saves an edit once.
    host.text.readOnly = false;
    form.requestSubmit();
  }
  // On the post, so that the editor has completed the text before.
  post.addEventListener('submit', save, { signal: life.signal });

  host.text.selectionStart = host.text.value.length;
  host.text.focus();
  (form.querySelector('#conflict') ?? form).scrollIntoView({ block: 'nearest' });
}

/**
 * Shows the form of a post's own page in the place of its text. Fails if that page has none.
 * @param {Element} shown
 * @param {HTMLAnchorElement} link
 * @param {Provided} provided
 */
export async function editHere(shown, link, provided) {
  await discarding;
  const form = await formIn(await provided.request(link.pathname));
  // Somebody else can have changed it meanwhile.
  const post = document.getElementById(shown.id) ?? shown;
  if (post.querySelector('form')) return;
  if (!form) throw new Error('The post cannot be edited.');
  const prose = part(post, '.prose');
  prose.after(form);
  prose.hidden = true;
  const close = () => {
    prose.hidden = false;
    part(post, '.post-foot a[href$="#edit"]')?.focus();
    // A post gets no live updates while it has a form.
    provided.request(link.pathname).then(pageOf).then(page => {
      const current = page.getElementById(post.id)?.querySelector('.prose');
      if (current && current.innerHTML !== prose.innerHTML) prose.replaceChildren(...current.childNodes);
    }, () => {});
  };
  run(post, form, close, provided);
}
