// Keeps the state on the page for backups current. The forms stay as they are, and with them what was typed.

/** @type {typeof import('./board.js')} */
const { request, localTimes } = await import(/** @type {HTMLScriptElement} */ (document.querySelector('script[src^="/js/board.js"]')).src);

// Milliseconds between an answer and the next request.
const pause = 3000;
const parts = '#protection, #place, #trial, #survives';

/**
 * The choice to back up in another way depends on the target. An open form stays.
 * @param {Document} page
 */
function updateElsewhere(page) {
  const [old, fresh] = [document, page].map(each => each.getElementById('elsewhere')?.closest('details'));
  const settings = document.getElementById('settings');
  if (fresh && !old) settings?.insertBefore(fresh, settings.querySelector('details:has(> #remove)'));
  if (old && !fresh && !old.open) old.remove();
}

async function refresh() {
  const answer = await request(location.pathname, { redirect: 'manual' });
  if (!answer.ok) return;
  const page = new DOMParser().parseFromString(await answer.text(), 'text/html');
  localTimes(page.body);
  for (const fresh of page.querySelectorAll(parts)) {
    const old = document.getElementById(fresh.id);
    if (old && !old.isEqualNode(fresh) && !old.contains(document.activeElement)) old.replaceWith(fresh);
  }
  updateElsewhere(page);
}

async function keepCurrent() {
  if (!document.hidden) await refresh().catch(() => {});
  setTimeout(keepCurrent, pause);
}

if (document.getElementById('protection')) setTimeout(keepCurrent, pause);
