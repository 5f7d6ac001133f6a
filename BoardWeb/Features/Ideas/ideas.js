// Votes without loading the list again, so that its rows keep their places.

/** @type {{ request: typeof fetch }} */
const { request } = await import(/** @type {HTMLScriptElement} */ (document.querySelector('script[src^="/js/board.js"]')).src);

document.querySelector('.ideas')?.addEventListener('submit', async event => {
  const form = /** @type {HTMLFormElement} */ (event.target);
  event.preventDefault();
  if (form.ariaBusy) return;
  form.ariaBusy = 'true';
  const body = new URLSearchParams([...new FormData(form)].map(([name, value]) => [name, `${value}`]));
  const page = await request(form.action, { method: 'POST', body })
    .then(answer => answer.text())
    .catch(() => '');
  form.ariaBusy = null;
  const fresh = new DOMParser().parseFromString(page, 'text/html').getElementById(form.id);
  // The form names the state that it wants, so it can be sent again. The browser then shows the error or the new list.
  if (!fresh) return form.submit();
  const hadFocus = form.contains(document.activeElement);
  form.replaceWith(fresh);
  if (hadFocus) fresh.querySelector('button')?.focus();
});

export {};
