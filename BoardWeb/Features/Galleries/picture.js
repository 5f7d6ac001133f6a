// Shows the previous or next picture of a gallery: with the arrow keys, or with a swipe over the picture.

// Pixels. A shorter movement is a tap.
const minSwipe = 50;

/** @param {boolean} toRight */
function step(toRight) {
  const forward = toRight !== (document.dir === 'rtl');
  /** @type {HTMLElement | null} */ (document.querySelector(`#steps [rel=${forward ? 'next' : 'prev'}]`))?.click();
}

// While the page is zoomed in, arrows and fingers move it.
const isZoomed = () => (window.visualViewport?.scale ?? 1) > 1.05;

document.addEventListener('keydown', event => {
  if (event.ctrlKey || event.metaKey || event.altKey || event.shiftKey || event.defaultPrevented || isZoomed()) return;
  if (event.key !== 'ArrowLeft' && event.key !== 'ArrowRight') return;
  if (/** @type {Element} */ (event.target).closest('input, textarea, select, [contenteditable], dialog[open]')) return;
  step(event.key === 'ArrowRight');
});

const picture = /** @type {HTMLElement} */ (document.querySelector('.picture'));

/** @type {Touch | null} */
let start = null;

picture.addEventListener('touchstart', event => {
  start = event.touches.length === 1 ? event.touches[0] : null;
}, { passive: true });

picture.addEventListener('touchend', event => {
  const [from, to] = [start, event.changedTouches[0]];
  start = null;
  if (!from || event.touches.length > 0 || isZoomed()) return;
  const [across, down] = [to.clientX - from.clientX, to.clientY - from.clientY];
  if (Math.abs(across) >= minSwipe && Math.abs(across) > 2 * Math.abs(down)) step(across < 0);
}, { passive: true });
