// The parts of drafts that only new topics and messages need. compose.js has the rest.

import { make } from './elements.js';

/**
 * Puts the values of a draft into the fields that features add to a form. A value whose checkbox is gone joins the text of that name.
 * @param {HTMLInputElement[]} fields
 * @param {string} query
 */
export function fill(fields, query) {
  const values = new URLSearchParams(query);
  const boxes = fields.filter(field => field.type === 'checkbox');
  for (const box of boxes) {
    box.checked = values.getAll(box.name).includes(box.value);
    values.delete(box.name, box.value);
  }
  for (const field of fields.filter(other => !boxes.includes(other))) {
    field.value = values.getAll(field.name).filter(Boolean).join(', ');
    const folded = field.closest('details');
    if (folded && field.value && field.type !== 'hidden') folded.open = true;
  }
}

/**
 * Adds the drafts that have not reached the servers to the list of other new topics or messages (_Draft.cshtml).
 * @param {HTMLFormElement} form
 */
export function listLocalDrafts(form) {
  const list = form.querySelector('.other-drafts');
  if (!(list instanceof HTMLElement)) return;
  const own = `draft:${document.querySelector('.me')?.getAttribute('href')?.slice(3)}:${new FormData(form).get('Place')}`;
  try {
    for (const [key, value] of Object.entries(localStorage)) {
      const [place, name = ''] = key.split('.');
      if (key === own || place !== own.split('.')[0] || list.querySelector(`[data-key="${CSS.escape(name)}"]`)) continue;
      const { title, sent } = JSON.parse(value);
      if (sent) continue;
      const address = new URL(location.href);
      address.searchParams.set('draft', name);
      list.append(' ', make('a', { textContent: title || list.dataset.untitled, href: address.href, dir: 'auto' }));
      list.hidden = false;
    }
  } catch {
    // Storage is not allowed.
  }
}
