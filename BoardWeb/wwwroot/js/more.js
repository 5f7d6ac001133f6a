// The menu of a post. The post's own page decides what the reader may do, and marks it with data-more. board.js loads this.

import { showPopup, wasOpen } from './popup.js';

/** @type {typeof import('./request.js')} */
const { request } = await import(/** @type {HTMLScriptElement} */ (document.querySelector('script[src^="/js/board.js"]')).src);

// "Back" can bring the page back as it was left.
addEventListener('pageshow', () => document.getElementById('posts')?.removeAttribute('data-left'));

/**
 * A form that needs no input is sent from the menu. Other parts of the page become links.
 * @param {HTMLElement} part
 * @param {string} page
 * @returns {HTMLElement}
 */
function itemOf(part, page) {
  if (part instanceof HTMLFormElement && !part.querySelector('input:not([type=hidden]), textarea')) {
    // The page must not report its posts as read while it is left (reading.js).
    if (part.id === 'mark-unread')
      part.addEventListener('submit', () => document.getElementById('posts')?.setAttribute('data-left', 'yes'));
    part.removeAttribute('id');
    return part;
  }
  const link = document.createElement('a');
  link.href = part.getAttribute('href') ?? `${page}#${part.id}`;
  link.textContent = part.dataset.more || part.textContent;
  const { copied } = part.dataset;
  // Without HTTPS there is no clipboard. Then the link puts the address into the browser's bar.
  if (copied && navigator.clipboard)
    link.addEventListener('click', async event => {
      event.preventDefault();
      await navigator.clipboard.writeText(link.href).catch(() => location.assign(link.href));
      link.textContent = copied;
    });
  return link;
}

/**
 * @param {HTMLAnchorElement} more The link to the post's own page.
 */
export async function show(more) {
  if (wasOpen(more) || more.ariaBusy) return;
  more.ariaBusy = 'true';
  const page = await request(more.pathname)
    .then(answer => (answer.ok ? answer.text() : ''))
    .finally(() => more.removeAttribute('aria-busy'));
  const parts = new DOMParser().parseFromString(page, 'text/html').querySelectorAll('[data-more]');
  if (!parts.length || !more.isConnected) throw new Error('The page has no menu.');
  const menu = Object.assign(document.createElement('div'), { className: 'more', role: 'group', ariaLabel: more.textContent });
  menu.append(...[...parts].map(part => itemOf(/** @type {HTMLElement} */ (part), more.pathname)));
  // The page edits and quotes in place, with links that it does not show.
  for (const selector of ['a[href$="#edit"]', 'a[href*="quote="]']) {
    const inPlace = /** @type {HTMLElement | null | undefined} */ (more.parentElement?.querySelector(selector));
    if (inPlace)
      menu.querySelector(selector)?.addEventListener('click', event => {
        event.preventDefault();
        menu.hidePopover();
        inPlace.click();
      });
  }
  menu.prepend(...menu.querySelectorAll('a[href*="quote="]'));
  const items = /** @type {HTMLElement[]} */ ([...menu.querySelectorAll('a, button')]);
  menu.addEventListener('keydown', event => {
    const by = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (by) items.at((items.indexOf(/** @type {HTMLElement} */ (event.target)) + by) % items.length)?.focus();
    else if (event.key === 'Tab') menu.hidePopover();
    else return;
    event.preventDefault();
  });
  more.focus({ preventScroll: true }); // the browser returns here when the menu closes
  showPopup(menu, more);
  items[0].focus({ preventScroll: true });
}
