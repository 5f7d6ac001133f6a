// The panel with the saved replies, which a button of the editor opens.

import { showPopup } from '/js/popup.js';

/** @type {typeof import('/js/request.js')} */
const { request } = await import(/** @type {HTMLScriptElement} */ (document.querySelector('script[src^="/js/board.js"]')).src);

/**
 * Typing narrows the list, and Enter inserts the first reply.
 * @param {HTMLElement} button
 * @param {(markdown: string) => void} insert
 */
export async function open(button, insert) {
  const answer = await request('/moderation/replies?handler=menu', { redirect: 'error' });
  if (!answer.ok) return;
  const panel = Object.assign(document.createElement('div'), {
    className: 'more inserts',
    role: 'dialog',
    ariaLabel: button.textContent,
    innerHTML: await answer.text(),
  });
  const [field, replies] = [panel.querySelector('input'), [...panel.querySelectorAll('button')]];
  const stops = () => /** @type {HTMLElement[]} */ ([...panel.querySelectorAll('input, button:not([hidden]), a')]);
  for (const reply of replies)
    reply.addEventListener('click', () => {
      panel.hidePopover();
      insert(reply.value);
    });
  field?.addEventListener('input', () => {
    const words = field.value.toLowerCase().split(/\s+/);
    /** @param {string} text */
    const matches = text => words.every(word => text.toLowerCase().includes(word));
    const isTitle = replies.some(reply => matches(reply.textContent));
    for (const reply of replies) reply.hidden = !matches(isTitle ? reply.textContent : `${reply.textContent} ${reply.value}`);
  });
  panel.addEventListener('keydown', event => {
    if (event.isComposing) return;
    const [by, all] = [{ ArrowDown: 1, ArrowUp: -1 }[event.key], stops()];
    if (by) all.at((all.indexOf(/** @type {HTMLElement} */ (event.target)) + by) % all.length)?.focus();
    else if (event.key === 'Enter' && event.target === field) replies.find(reply => !reply.hidden)?.click();
    else return;
    event.preventDefault();
  });
  showPopup(panel, button);
  stops()[0].focus({ preventScroll: true });
}
