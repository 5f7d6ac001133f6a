import { make, part } from './elements.js';

/** @import { Host } from './main.js' */

/**
 * Shows the form of a post's own page in the place of its text. Fails if that page has none.
 * @param {Element} post
 * @param {HTMLAnchorElement} link
 * @param {{ cancel: string, request: Host['request'], compose(form: HTMLElement): Host }} from What compose.js provides.
 */
export async function editHere(post, link, { cancel, request, compose }) {
  const page = await (await request(link.pathname)).text();
  if (post.querySelector('form')) return;
  const form = new DOMParser().parseFromString(page, 'text/html').getElementById('edit');
  if (!form) throw new Error('The post cannot be edited.');
  const prose = part(post, '.prose');
  const back = make('button', { className: 'quiet', textContent: cancel, type: 'button' });
  back.addEventListener('click', () => {
    form.remove();
    prose.hidden = false;
    link.focus();
  });
  prose.after(form);
  prose.hidden = true;
  part(form, '.actions').append(back);
  const host = compose(form);
  host.text.selectionStart = host.text.value.length;
  host.text.focus();
  form.scrollIntoView({ block: 'nearest' });
}
