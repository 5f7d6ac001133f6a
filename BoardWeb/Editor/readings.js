// The buttons below the text that give the other readings of what was just pasted.

import { make } from './elements.js';

/** @import { Host, Words } from './main.js' */
/** @typedef {(others: { name?: string, choose: () => void }[]) => void} Offer It lasts until the text changes. */

/**
 * @param {Host} host
 * @param {Words} words
 * @returns {Offer}
 */
export function readings({ text, fault }, words) {
  const row = make('div', { className: 'readings', role: 'group', ariaLabel: words.PasteAs, hidden: true });
  let offeredFor = '';
  fault.before(row);
  row.addEventListener('mousedown', event => event.preventDefault()); // the text keeps the focus, and a phone its keyboard
  for (const type of ['input', 'change']) text.addEventListener(type, () => { row.hidden ||= text.value !== offeredFor; });
  text.form?.addEventListener('submit', () => { row.hidden = true; });
  return others => {
    const buttons = others.filter(({ name }) => name).map(({ name, choose }) =>
      make('button', { type: 'button', className: 'quiet', textContent: words[`As${name}`], onclick: choose }));
    row.replaceChildren(words.PasteAs, ...buttons);
    row.hidden = !buttons.length;
    offeredFor = text.value;
  };
}
