// The choice of all reactions below a post. Readers share rendered posts, so only the post's own page says which the reader has given.

/** @type {typeof import('../../wwwroot/js/popup.js')} */
const { showPopup, wasOpen } = await import(new URL('popup.js', import.meta.url).href);

/** @type {{ request: typeof fetch }} */
const { request } = await import(/** @type {HTMLScriptElement} */ (document.querySelector('script[src^="/js/board.js"]')).src);

/**
 * Has board.js send the choice and show the changed post.
 * @param {{ name: string, value: string }} choice
 * @param {HTMLAnchorElement} opener
 */
export function send({ name, value }, opener) {
  const link = Object.assign(document.createElement('a'), { href: opener.href, hidden: true });
  link.dataset.send = `?handler=react&${name}=${value}`;
  opener.after(link);
  link.click();
  link.remove();
}

/**
 * @param {HTMLAnchorElement} link It leads to the form on the post's own page.
 */
export async function show(link) {
  if (wasOpen(link) || link.ariaBusy) return;
  const post = link.closest('article')?.id;
  // Somebody else's reaction replaces the post, and the link with it.
  const opener = () => /** @type {HTMLAnchorElement} */ (document.querySelector(`#${post} .choose`) ?? link);
  link.ariaBusy = 'true';
  const page = await request(link.pathname)
    .then(answer => (answer.ok ? answer.text() : ''))
    .finally(() => link.removeAttribute('aria-busy'));
  const form = new DOMParser().parseFromString(page, 'text/html').getElementById('react');
  if (!form) throw new Error('The reader cannot react.');
  const choices = [...form.querySelectorAll('button')];
  const panel = Object.assign(document.createElement('div'), { className: 'signs', role: 'dialog', ariaLabel: link.textContent });
  panel.append(...choices);
  for (const choice of choices) {
    choice.title = choice.querySelector('.sr')?.textContent ?? '';
    choice.addEventListener('click', () => {
      panel.hidePopover();
      opener().focus({ preventScroll: true });
      send(choice, opener());
    });
  }
  panel.addEventListener('keydown', event => {
    const right = document.dir === 'rtl' ? -1 : 1;
    const by = { ArrowRight: right, ArrowLeft: -right, ArrowDown: 1, ArrowUp: -1, Tab: event.shiftKey ? -1 : 1 }[event.key];
    if (!by) return;
    choices.at((choices.indexOf(/** @type {HTMLButtonElement} */ (event.target)) + by) % choices.length)?.focus();
    event.preventDefault();
  });
  opener().focus({ preventScroll: true }); // the browser returns here when the panel closes
  showPopup(panel, opener());
  choices[0].focus({ preventScroll: true });
}
