// Shows the pictures of a post one at a time, as large as the window. board.js loads it at the first click on one.

/** A finger that moves this many pixels sideways shows another picture. */
const minSwipe = 50;

/**
 * @template {keyof HTMLElementTagNameMap} T
 * @param {T} tag
 * @param {Partial<HTMLElementTagNameMap[T]>} values
 * @returns {HTMLElementTagNameMap[T]}
 */
const make = (tag, values) => Object.assign(document.createElement(tag), values);

const styles = new Promise(done => document.head.append(make('link', { rel: 'stylesheet', href: '/css/viewer.css', onload: done })));

/**
 * The picture in a link that leads to its own whole file. An author can also link a picture to something else.
 * @param {HTMLAnchorElement} link
 */
function pictureIn(link) {
  const picture = link.querySelector('img');
  return picture?.getAttribute('src')?.startsWith(link.pathname.replace(/[^/]*$/, '')) ? picture : null;
}

/** @param {HTMLAnchorElement} clicked */
export async function show(clicked) {
  if (!pictureIn(clicked)) return location.assign(clicked.href);
  // The viewer also works if its styles do not arrive.
  await Promise.race([styles, new Promise(done => setTimeout(done, 2000))]);
  if (document.querySelector('dialog.viewer')) return;
  // Those in closed spoilers and sections are left out.
  const links = [...(clicked.closest('.prose')?.querySelectorAll('a') ?? [])].filter(link => link.pathname.startsWith('/f/')
    && pictureIn(link) && getComputedStyle(link).visibility === 'visible' && !link.closest('details:not([open])'));
  const [name, previousText, nextText, wholeText, closeText] = (document.body.dataset.viewer ?? '').split('|');
  const dialog = make('dialog', { className: 'viewer', ariaLabel: name });
  const picture = make('img', { draggable: false });
  const status = make('p', { role: 'status', dir: 'auto' });
  const whole = make('a', { textContent: wholeText });
  const previous = make('button', { textContent: previousText, hidden: links.length < 2, onclick: () => go(at - 1) });
  const next = make('button', { textContent: nextText, hidden: links.length < 2, onclick: () => go(at + 1) });
  const close = make('button', { textContent: closeText, autofocus: true, onclick: () => dialog.close() });
  const forward = document.dir === 'rtl' ? -1 : 1;
  let at = 0;

  /** @param {number} index */
  function go(index) {
    at = (index + links.length) % links.length;
    const [link, small] = [links[at], pictureIn(links[at])];
    // The browser has the small picture already.
    picture.src = small?.src ?? '';
    picture.alt = small?.alt ?? '';
    whole.href = link.href;
    status.textContent = `${at + 1} / ${links.length} · ${picture.alt}`;
    const large = make('img', { src: link.href });
    large.addEventListener('load', () => {
      if (links[at] === link) picture.src = link.href;
    });
  }

  dialog.addEventListener('keydown', event => {
    event.stopPropagation(); // the shortcuts of the page
    const index = { ArrowLeft: at - forward, ArrowRight: at + forward, Home: 0, End: links.length - 1 }[event.key];
    if (index === undefined || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    go(index);
  });
  onSwipe(picture, side => go(at - side * forward));
  dialog.addEventListener('click', event => {
    if (event.target === dialog) dialog.close();
  });
  // The viewer has an entry in the history, so that "Back" closes it. After "Forward" or a reload, the entry is there already.
  if (!history.state?.viewer) history.pushState({ ...history.state, viewer: true }, '');
  whole.addEventListener('click', event => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    location.replace(whole.href);
  });
  addEventListener('popstate', () => dialog.close(), { once: true });
  dialog.addEventListener('close', () => {
    dialog.remove();
    links[at].focus({ preventScroll: true });
    if (history.state?.viewer) history.back();
  });

  const bar = make('div', {});
  bar.append(status, whole, previous, next, close);
  dialog.append(picture, bar);
  go(Math.max(0, links.indexOf(clicked)));
  document.body.append(dialog);
  dialog.showModal();
}

/**
 * @param {HTMLElement} element
 * @param {(side: number) => void} swiped Gets -1 for the left and 1 for the right.
 */
function onSwipe(element, swiped) {
  /** @type {PointerEvent | null} */
  let begin = null;
  element.addEventListener('pointerdown', event => {
    // A second finger zooms, and then one finger moves the picture.
    begin = event.isPrimary && (visualViewport?.scale ?? 1) < 1.05 ? event : null;
    element.setPointerCapture(event.pointerId);
  });
  element.addEventListener('pointerup', event => {
    if (!begin) return;
    const [x, y] = [event.clientX - begin.clientX, event.clientY - begin.clientY];
    begin = null;
    if (Math.abs(x) > Math.max(minSwipe, Math.abs(y))) swiped(Math.sign(x));
  });
  visualViewport?.addEventListener('resize', () => element.classList.toggle('zoomed', (visualViewport?.scale ?? 1) >= 1.05));
}
