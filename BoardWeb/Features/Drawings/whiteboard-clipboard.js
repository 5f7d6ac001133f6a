// Copying shapes of a whiteboard, and adding what is pasted, dropped or chosen: shapes, pictures and text.

// The addresses in the page contain the version.
const load = (/** @type {string} */ name) =>
  import(/** @type {HTMLLinkElement} */ (document.querySelector(`link[href^="/js/${name}.js"]`)).href);
/** @type {typeof import('./drawing.js')} */
const { root, data, part, view, showFault, showNote, post, reasonOf } = await load('drawing');
/** @type {typeof import('./whiteboard-paint.js')} */
const { boundsOf, visibleBox, middleOf, overlap, around } = await load('whiteboard-paint');
/** @type {typeof import('./whiteboard-store.js')} */
const { act, canEdit, newKey, round, maxPenPoints } = await load('whiteboard-store');
/** @type {typeof import('./whiteboard-selection.js')} */
const { select, selected, selectedWithTexts } = await load('whiteboard-selection');
/** @type {typeof import('./whiteboard-writing.js')} */
const { cleaned, textAt, maxLength } = await load('whiteboard-writing');
/** @type {typeof import('./whiteboard-tools.js')} */
const { choose } = await load('whiteboard-tools');

/**
 * @typedef {import('./whiteboard-shapes.js').Figure} Figure
 * @typedef {import('./whiteboard-shapes.js').Point} Point
 */

// In pixels: the distance of a copy from the one before, and the longer side of a new picture.
const step = 20, pictureSide = 300;

// For browsers that refuse access to the clipboard, as all do without HTTPS.
let copied = '';
let pasted = { text: '', times: 0 };

/** @type {(figure: Figure, by: Point) => number[]} */
const pointsOf = ({ op, points }, { x, y }) => points.map((value, i) => round(value + [x, y, 0][i % (op === 'pen' ? 3 : 2)]));

/** @type {(figures: Figure[]) => void} */
function insert(figures) {
  act(figures);
  select(figures);
  choose('select');
}

// The selected shapes as text.
const selectionText = () =>
  JSON.stringify({ whiteboard: selectedWithTexts().map(shape => ({ ...shape.edit, points: pointsOf(shape.edit, shape) })) });

/**
 * The clipboard can contain anything, and the page paints a shape before the server has checked it.
 * @type {(figure: Figure) => boolean}
 */
function isValid(figure) {
  const { op, points, color, width, text, label = '' } = figure ?? {};
  if (!Array.isArray(points) || !points.every(Number.isFinite)) return false;
  if (typeof label !== 'string' || typeof (text ?? '') !== 'string') return false;
  if (op === 'picture') return points.length === 4 && /^\/f\/[\da-f-]{36}\/[^/\\?#]+$/.test(text ?? '');
  if (!/^#[\da-f]{6}$/i.test(color ?? '') || !Number.isInteger(width)) return false;
  if (op === 'pen') return points.length > 0 && points.length % 3 === 0 && points.length <= 3 * maxPenPoints;
  if (op === 'text') return points.length === 2 && Boolean(text);
  return points.length === 4 && ['line', 'arrow', 'rectangle', 'ellipse'].includes(op);
}

/** @type {(text: string) => Figure[] | undefined} */
function figuresIn(text) {
  try {
    const figures = JSON.parse(text).whiteboard;
    return figures.length && figures.every(isValid) ? figures : undefined;
  } catch {
    return undefined; // an ordinary text
  }
}

/**
 * Copies lie beside their originals if these are in view. Their arrows follow only boxes that were copied too.
 * @type {(figures: Figure[], distance: number, at?: Point) => Figure[]}
 */
function copiesOf(figures, distance, at) {
  const middle = middleOf(boundsOf(figures.map(edit => ({ edit, x: 0, y: 0 }))));
  const to = at ?? (overlap(visibleBox(), around(middle)) ? middle : middleOf(visibleBox()));
  const by = { x: Math.round(to.x - middle.x + distance), y: Math.round(to.y - middle.y + distance) };
  const keys = new Map(figures.map(({ key }) => [key, newKey()]));
  return figures.map(figure => {
    const { op, key, color, width, text, label, from = '', to: end = '' } = figure;
    const copy = { op, key: keys.get(key), points: pointsOf(figure, by), color, width, text, label };
    // Without the fields that are undefined, like an edit from the server.
    return JSON.parse(JSON.stringify({ ...copy, from: keys.get(from), to: keys.get(end) }));
  });
}

/** @type {(text: string, at?: Point) => void} */
function pasteText(text, at) {
  pasted = { text, times: pasted.text === text ? pasted.times + 1 : 1 };
  const figures = figuresIn(text), distance = at ? 0 : pasted.times * step / view.scale, words = cleaned(text);
  if (figures) insert(copiesOf(figures, distance, at));
  else if (!words) showFault(data.nothing);
  else if (words.length > maxLength) showFault(data.tooLong);
  else insert(copiesOf([textAt(words, { x: 0, y: 0 })], distance, at ?? middleOf(visibleBox())));
}

/** @type {(file: File, at: Point) => Promise<Figure | string>} The shape, or why there is none. */
async function upload(file, { x, y }) {
  if (!file.type.startsWith('image/') && !/\.hei[cf]$/i.test(file.name)) return data.noPicture;
  const response = await post(`/file?name=${encodeURIComponent(file.name)}`, file).catch(() => null);
  if (!response?.ok) return reasonOf(response);
  // The answer is Markdown. The address of a picture contains its size.
  const [, text, ...sides] = /^!.*\((\/f\/.*-(\d+)x(\d+)\.\w+)\)$/.exec(await response.text().catch(() => '')) ?? [];
  if (!text) return data.noPicture;
  const [width, height] = sides.map(Number), half = Math.min(1, pictureSide / Math.max(width, height)) / view.scale / 2;
  const points = [x - width * half, y - height * half, x + width * half, y + height * half].map(round);
  return { op: 'picture', key: newKey(), text, points };
}

/** @type {(files: File[], at?: Point) => Promise<void>} */
async function addPictures(files, at = middleOf(visibleBox())) {
  const figures = [], faults = [];
  showNote(data.uploading);
  for (const [i, file] of files.entries()) {
    const result = await upload(file, { x: at.x + i * step / view.scale, y: at.y + i * step / view.scale });
    if (typeof result === 'string') faults.push(`${file.name}: ${result}`);
    else figures.push(result);
  }
  showNote();
  if (figures.length) insert(figures);
  showFault(faults.join(' '));
}

/** @type {(given: DataTransfer, at?: Point) => void} */
function take(given, at) {
  const text = given.getData('text/plain');
  // Office programs add a picture of a copied text.
  if (given.files.length && !(text.trim() && given.types.includes('text/rtf'))) addPictures([...given.files], at);
  else pasteText(text, at);
}

export const removeSelected = () => act(selected().map(({ edit }) => ({ op: 'remove', key: edit.key })));
export const duplicate = () => selected().length && pasteText(selectionText());

export function copy() {
  copied = selectionText();
  navigator.clipboard?.writeText(copied).catch(() => { /* this page still has it */ });
}

// For the button, because touch screens have no keys for it.
export async function paste() {
  try {
    const [item] = await navigator.clipboard.read(), type = item?.types.find(one => one.startsWith('image/'));
    if (type) addPictures([new File([await item.getType(type)], `image.${type.slice(6)}`, { type })]);
    else pasteText(await (await item.getType('text/plain')).text());
  } catch {
    pasteText(copied);
  }
}

// Browsers send these events to the element with the selected text, not to that with the focus.
for (const name of /** @type {const} */ (['copy', 'cut', 'paste'])) {
  document.addEventListener(name, event => {
    const focused = document.activeElement, given = event.clipboardData;
    if (!given || !canEdit() || !root.contains(focused) || focused?.matches('[name=text], [readonly]')) return;
    if (name !== 'paste' && !selected().length) return;
    event.preventDefault();
    if (name === 'paste') return take(given);
    copied = selectionText();
    given.setData('text/plain', copied);
    if (name === 'cut') act(selectedWithTexts().map(({ edit }) => ({ op: 'remove', key: edit.key })));
  });
}

/** @type {HTMLCanvasElement} */
const canvas = part('[role=application]');
canvas.addEventListener('dragover', event => canEdit() && event.preventDefault());
canvas.addEventListener('drop', event => {
  if (!canEdit() || !event.dataTransfer) return;
  event.preventDefault();
  take(event.dataTransfer, { x: view.x + event.offsetX / view.scale, y: view.y + event.offsetY / view.scale });
});

/** @type {HTMLInputElement | null} */
const chooser = part('[type=file]');
chooser?.addEventListener('change', async () => {
  await addPictures([...chooser.files ?? []]);
  chooser.value = '';
});
