import { part, storedIn } from './elements.js';

/**
 * Returns a function that opens or closes the preview of Markdown. An open one follows the text.
 * @param {import('./main.js').Host} host
 */
export function preview({ form, text, send }) {
  const [panel, button] = [part(form, '.preview'), part(form, '[name=preview]')];
  button.ariaPressed = `${!panel.hidden}`;
  let timer = 0;
  /** @type {string | undefined} */
  let shown;
  const update = async () => {
    timer = 0;
    if (panel.hidden || shown === text.value) return;
    shown = text.value;
    const answer = await send(form, 'preview', { Body: shown, Stored: storedIn(text) }, { attempts: 3 }).catch(() => null);
    if (answer?.ok)
      panel.firstElementChild?.replaceChildren(...new DOMParser().parseFromString(await answer.text(), 'text/html').body.childNodes);
    if (shown !== text.value) later();
  };
  const later = () => {
    if (!timer) timer = setTimeout(update, 700);
  };
  text.addEventListener('input', later);
  return (isOpen = Boolean(panel.hidden)) => {
    panel.hidden = !isOpen;
    button.ariaPressed = `${isOpen}`;
    void update();
  };
}
