// A panel beside the button that opened it. Escape or a click beside it closes it.

const style = Object.assign(document.createElement('link'), { rel: 'stylesheet', href: '/css/popup.css' });
await new Promise(done => document.head.append(Object.assign(style, { onload: done, onerror: done })));

/** The space to the button and to the edges of the window, in pixels. */
const gap = 6;

/**
 * @param {HTMLElement} panel
 * @param {HTMLElement} button
 */
export function showPopup(panel, button) {
  panel.popover = 'auto';
  panel.classList.add('popup');
  panel.addEventListener('toggle', () => {
    button.ariaExpanded = `${panel.matches(':popover-open')}`;
    if (!panel.matches(':popover-open')) panel.remove();
  });
  // The docked editor does not move with the page.
  const isFixed = button.closest('.reply.open') !== null;
  if (isFixed) panel.style.position = 'fixed';
  (button.closest('.editor')?.closest('main') ?? document.body).append(panel);
  panel.showPopover();
  const at = button.getBoundingClientRect();
  const { clientWidth } = document.documentElement;
  const [x, y] = isFixed ? [0, 0] : [scrollX, scrollY];
  const place = () => {
    const left = at.left > clientWidth / 2 ? at.right - panel.offsetWidth : at.left;
    const top = at.bottom + gap + panel.offsetHeight < innerHeight ? at.bottom + gap : at.top - gap - panel.offsetHeight;
    panel.style.left = `${Math.max(gap, Math.min(left, clientWidth - panel.offsetWidth - gap)) + x}px`;
    panel.style.top = `${Math.max(gap, top) + y}px`;
  };
  place();
  // A list of suggestions can make it too high for its place.
  new ResizeObserver(place).observe(panel);
}

/**
 * Whether the panel of this button was open when the click began. The browser has closed it since.
 * @param {HTMLElement} button
 */
export const wasOpen = button => pressed === button;

/** @type {Element | null | undefined} */
let pressed;
document.addEventListener('pointerdown', ({ target }) => {
  pressed = target instanceof Element ? target.closest('[aria-expanded=true]') : null;
}, true);
document.addEventListener('keydown', () => { pressed = null; }, true);
