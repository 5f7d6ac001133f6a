// The field in which people write the texts and labels of a whiteboard.

// The addresses in the page contain the version.
const load = (/** @type {string} */ name) =>
  import(/** @type {HTMLLinkElement} */ (document.querySelector(`link[href^="/js/${name}.js"]`)).href);
/** @type {typeof import('./drawing.js')} */
const { root, data, part, view, colors, chosenColor, showFault } = await load('drawing');
/** @type {typeof import('./whiteboard-shapes.js')} */
const { takesLabel } = await load('whiteboard-shapes');
/** @type {typeof import('./whiteboard-labels.js')} */
const { lineHeight } = await load('whiteboard-labels');
/** @type {typeof import('./whiteboard-paint.js')} */
const { labelOf, widthOf } = await load('whiteboard-paint');
/** @type {typeof import('./whiteboard-store.js')} */
const { act, newKey, round } = await load('whiteboard-store');
/** @type {typeof import('./whiteboard-selection.js')} */
const { sizeFor } = await load('whiteboard-selection');

/**
 * @typedef {import('./whiteboard-shapes.js').Point} Point
 * @typedef {import('./whiteboard-shapes.js').Shape} Shape
 */

// In pixels. Phones zoom the page when the letters of a field are smaller.
const minFont = 16, maxFont = 64, minWidth = 120;

/** @type {HTMLTextAreaElement} It is missing for people who cannot draw. */
const field = part('[name=text]');
let usesTouch = false, wasOpen = false;

root.addEventListener('pointerdown', event => {
  usesTouch = event.pointerType === 'touch';
  wasOpen = field?.hidden === false;
}, { capture: true });
// The browser cuts a longer text silently.
field?.addEventListener('input', () => field.value.length >= field.maxLength && showFault(data.tooLong));
root.addEventListener('keydown', event => {
  if (event.target !== field) usesTouch = false;
}, { capture: true });

// On a touch screen, a tap beside the field is the way to finish it.
export const hasTappedToFinish = () => usesTouch && wasOpen;
export const maxLength = field?.maxLength;
export const style = () => ({ color: colors[chosenColor()], width: Number(part('[name=width]').value) });

/**
 * With the line breaks of the server, and without the characters that it refuses.
 * @param {string} text
 */
export const cleaned = text => text
  .replace(/\r\n?|[\v\f\u0085\u2028\u2029]/g, '\n')
  .replace(/(?!\n)[\p{Cc}\p{Cs}\uFFFE\uFFFF]/gu, ' ')
  .trim();

/** @type {(text: string, at: Point) => import('./whiteboard-shapes.js').Figure} */
export const textAt = (text, { x, y }) =>
  ({ op: 'text', key: newKey(), color: style().color, width: sizeFor(style().width), points: [round(x), round(y)], text });

/**
 * @param {Point & { size: number, color?: string, text: string, isCentered?: boolean }} start The point is the top left or the center.
 * @param {(text: string) => void} done Called if the text has changed.
 */
function open({ x, y, size, color, text, isCentered }, done) {
  const font = Math.max(minFont, Math.min(maxFont, size * view.scale)), room = part('canvas');
  let width = minWidth, height = 0;
  // It never shrinks, because it covers the old text.
  const fit = () => {
    const lines = field.value.split('\n');
    width = Math.max(width, widthOf(lines, font) + 2 * font);
    height = Math.max(height, lines.length * font * lineHeight + 4);
    /** @type {(at: number, length: number, all: number) => string} */
    const place = (at, length, all) => `${Math.max(0, Math.min(all - length, at * view.scale - (isCentered ? length / 2 : 4)))}px`;
    const corner = { left: place(x - view.x, width, room.clientWidth), top: place(y - view.y, height, room.clientHeight) };
    Object.assign(field.style, corner, { width: `${width}px`, height: `${height}px` });
  };
  field.blur();
  Object.assign(field.style, { color, fontSize: `${font}px`, textAlign: isCentered ? 'center' : 'start' });
  Object.assign(field, { hidden: false, value: text, oninput: fit });
  field.onblur = () => {
    if (document.activeElement === field) return; // only the window has lost the focus, perhaps to a picker for characters
    const value = field.value;
    Object.assign(field, { hidden: true, onblur: null, value: '' });
    if (value !== text && cleaned(value) !== text) done(cleaned(value));
  };
  field.onkeydown = event => {
    // Input methods use both keys. Safari ends the composition before the key, and marks it only with this code.
    if (event.isComposing || event.keyCode === 229) return;
    // The keyboards of touch screens have no Shift+Enter.
    const finishes = event.key === 'Enter' && (event.ctrlKey || event.metaKey || !(event.shiftKey || event.altKey || usesTouch));
    if (event.key === 'Escape') field.value = text;
    else if (!finishes) return;
    event.preventDefault();
    part('[role=application]').focus({ preventScroll: true });
  };
  fit();
  field.focus({ preventScroll: true });
  field.setSelectionRange(text.length, text.length);
}

/** @param {Point} at The start of the first baseline. */
export function write(at) {
  const figure = textAt('', at), size = figure.width ?? 0;
  open({ x: at.x, y: at.y - size, size, color: figure.color, text: '' }, text => act([{ ...figure, text }]));
}

/** @type {(shape: Shape) => boolean} */
export const hasWords = ({ edit }) => edit.op === 'text' || takesLabel(edit);

/**
 * Opens a text, or the label of a shape. An empty text is removed.
 * @param {Shape} shape
 */
export function rewrite({ edit, x, y }) {
  const { key, color, points, width: size = 0, text = '', label = '' } = edit;
  if (edit.op === 'text') {
    const start = { x: points[0] + x, y: points[1] + y - size, size, color, text };
    open(start, value => act([value ? { op: 'change', key, text: value } : { op: 'remove', key }]));
  } else {
    const place = labelOf(edit), start = { x: place.x + x, y: place.y + y, size: place.size, color, text: label, isCentered: true };
    open(start, value => act([{ op: 'change', key, label: value }]));
  }
}

addEventListener('beforeunload', event => {
  if (field?.value) event.preventDefault();
});
