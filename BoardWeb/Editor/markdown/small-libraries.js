// scripts/make-editor puts this file in the place of two large libraries that markdown-it imports.

/**
 * The browser knows the names of all characters. In an attribute it takes only whole names.
 * @param {string} reference Such as `&euro;`.
 */
export function decodeHTMLStrict(reference) {
  if (!/^&\w+;$/.test(reference)) return reference;
  const holder = document.createElement('template');
  holder.innerHTML = `<i title="${reference}"></i>`;
  return holder.content.firstElementChild?.getAttribute('title') ?? reference;
}

/** Not used: addresses.js finds addresses as the server does. */
export class LinkifyIt {}
