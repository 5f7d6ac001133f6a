// Shows a few lines about somebody when the mouse rests on a name. The same is on the page that the name leads to.

/** @type {typeof import('./request.js')} */
const { request } = await import(/** @type {HTMLScriptElement} */ (document.querySelector('script[src^="/js/board.js"]')).src);

/**
 * @param {(root: Element) => void} localTimes
 * @param {PointerEvent} first The event that made the page load this script.
 */
export function showCards(localTimes, first) {
  /** @type {HTMLElement | null} */
  let card = null;
  let timer = 0;
  const close = () => {
    clearTimeout(timer);
    card?.remove();
    card = null;
  };
  /** @param {Element} link */
  const open = async link => {
    const answer = await request(`${link.getAttribute('href')}?handler=card`, { attempts: 1 }).catch(() => null);
    if (!answer?.ok || !link.matches(':hover')) return;
    close();
    card = new DOMParser().parseFromString(await answer.text(), 'text/html').querySelector('.person-card');
    if (!card) return;
    localTimes(card);
    document.body.append(card);
    const at = link.getBoundingClientRect();
    const left = document.dir === 'rtl' ? at.right - card.offsetWidth : at.left;
    card.style.left = `${Math.max(8, Math.min(left, document.documentElement.clientWidth - card.offsetWidth - 8)) + scrollX}px`;
    card.style.top = `${(at.bottom + card.offsetHeight + 8 < innerHeight ? at.bottom + 4 : at.top - card.offsetHeight - 4) + scrollY}px`;
  };
  /** @param {PointerEvent} event */
  const follow = ({ pointerType, target }) => {
    if (pointerType !== 'mouse' || !(target instanceof Element)) return;
    const link = target.closest('a[href^="/u/"]');
    clearTimeout(timer);
    if (link && !link.closest('.menu, .person-card')) timer = setTimeout(() => open(link), 350);
    else if (card && !target.closest('.person-card')) timer = setTimeout(close, 200);
  };
  document.addEventListener('pointerover', follow);
  document.addEventListener('keydown', event => {
    if (event.key === 'Escape') close();
  });
  follow(first);
}
