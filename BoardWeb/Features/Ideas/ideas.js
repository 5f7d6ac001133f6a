// Votes without loading the page again, so that the rows of a list keep their places.

/** @type {typeof import('../../wwwroot/js/request.js')} */
const { request, showRefusal } = await import(`${document.querySelector('link[href^="/js/request.js"]')?.getAttribute('href')}`);

document.addEventListener('submit', async event => {
  const form = /** @type {HTMLFormElement} */ (event.target);
  if (!form.querySelector('.idea-votes')) return;
  event.preventDefault();
  if (form.ariaBusy) return;
  form.ariaBusy = 'true';
  const body = new URLSearchParams([...new FormData(form)].map(([name, value]) => [name, `${value}`]));
  const html = await request(form.action, { method: 'POST', body })
    .then(answer => answer.text())
    .catch(() => '');
  form.ariaBusy = null;
  const page = new DOMParser().parseFromString(html, 'text/html');
  if (showRefusal(page, form.closest('li')?.querySelector('div') ?? form.parentElement)) return;
  const fresh = page.getElementById(form.id);
  // The form names the state that it wants, so it can be sent again. The browser then shows the error or the new list.
  if (!fresh) return form.submit();
  const hadFocus = form.contains(document.activeElement);
  form.replaceWith(fresh);
  if (hadFocus) fresh.querySelector('button')?.focus();
});

export {};
