// Keeps the seats of an open page current. The stream says how many changes there are, and the page loads its parts again if it shows
// another number.

const { openStream, request } =
  await import(/** @type {HTMLScriptElement} */ (document.querySelector('script[src^="/js/board.js"]')).src);

// Milliseconds. The pause grows while the page comes from a node that lacks the change, or does not come.
const firstPause = 250;
const maxAttempts = 6;

/**
 * Takes the parts of a loaded page. An open form stays as it is, and the focus stays on its link or button.
 * @param {Document} page
 */
function show(page) {
  const focused = document.activeElement;
  for (const part of document.querySelectorAll('[data-part]:not([open])')) {
    const fresh = page.getElementById(part.id);
    part.toggleAttribute('hidden', !fresh || fresh.hasAttribute('hidden'));
    if (!fresh || fresh.innerHTML === part.innerHTML) continue;
    const hadFocus = part.contains(focused);
    part.replaceChildren(...fresh.childNodes);
    const same = hadFocus && [...part.querySelectorAll('a, button, summary')].find(control => control.isEqualNode(focused));
    if (same instanceof HTMLElement) same.focus({ preventScroll: true });
  }
  document.title = page.title;
}

/** @param {HTMLElement} root */
function follow(root) {
  const { stream = '', page: address = '' } = root.dataset;
  let shown = Number(root.dataset.changes);
  let announced = shown;
  let isStale = false;
  let isRunning = false;

  /** @returns {Promise<boolean>} False if the page must be loaded again. */
  async function load() {
    const answer = await request(address, { cache: 'no-store', attempts: 1 });
    if (answer.status === 404) location.replace(address);
    const page = new DOMParser().parseFromString(await answer.text(), 'text/html');
    const changes = Number(page.getElementById(root.id)?.dataset.changes);
    if (!(changes >= announced)) return false;
    shown = changes;
    show(page);
    return true;
  }

  async function update() {
    if (isRunning) return;
    isRunning = true;
    for (let failures = 0; isStale && !document.hidden && failures < maxAttempts; ) {
      await new Promise(resolve => setTimeout(resolve, firstPause * 2 ** failures * (1 + Math.random())));
      isStale = false;
      if (await load().catch(() => false)) continue;
      isStale = true;
      failures++;
    }
    isRunning = false;
  }

  document.addEventListener('visibilitychange', update);
  openStream(() => stream, {
    /** @param {MessageEvent<string>} event */
    changes(event) {
      announced = Number(event.data);
      isStale ||= announced !== shown;
      update();
    },
    reload: () => location.replace(address),
  });
}

const root = document.querySelector('[data-stream]');
if (root instanceof HTMLElement) follow(root);
