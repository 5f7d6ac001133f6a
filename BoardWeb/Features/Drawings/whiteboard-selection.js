// Which shapes of a whiteboard are at a point or selected, and the edits that move, resize and restyle the selected ones.

// The addresses in the page contain the version.
const load = (/** @type {string} */ name) =>
  import(/** @type {HTMLLinkElement} */ (document.querySelector(`link[href^="/js/${name}.js"]`)).href);
/** @type {typeof import('./drawing.js')} */
const { data, part, view, fill, timeText, get } = await load('drawing');
/** @type {typeof import('./whiteboard-shapes.js')} */
const { extentOf, isBox, isLine, takesLabel, timeOf } = await load('whiteboard-shapes');
/** @type {typeof import('./whiteboard-paint.js')} */
const { boxOf, touches, overlap, around, union, shifted, widened, middleOf } = await load('whiteboard-paint');
/** @type {typeof import('./whiteboard-store.js')} */
const { board, round } = await load('whiteboard-store');

/**
 * @typedef {import('./whiteboard-shapes.js').Edit} Edit
 * @typedef {import('./whiteboard-shapes.js').Shape} Shape
 * @typedef {import('./whiteboard-shapes.js').Point} Point
 */

// In pixels: how near a click must be to a line, and to the middle or the edge of a large box.
const nearLine = 6, nearBox = 80;
// Finding the texts in boxes compares each with each, so it stops at this number of either.
const maxCompared = 200;
// In units of the drawing: the smallest side after resizing, and the smallest and largest letters.
const minSide = 8, minSize = 4, maxSize = 400;

/** @type {Set<string>} Keys. */
export const selection = new Set();
export const selected = () => selection.size ? board.shapes.filter(shape => selection.has(shape.edit.key)) : [];

/** @param {{ key: string }[]} edits */
export function select(edits) {
  selection.clear();
  for (const { key } of edits) selection.add(key);
}

/** @type {(point: Point) => Shape | undefined} The top one. */
export const shapeAt = point => board.shapes.findLast(shape => touches(shape, point, nearLine / view.scale));
/** @type {(shape: Shape) => number[]} */
const frameOf = shape => shape.edit.op === 'text' ? boxOf(shape) : shifted(extentOf(shape.edit), shape);
/** @type {(outer: number[], inner: number[]) => boolean} */
const contains = (outer, inner) => inner.every((side, i) => i < 2 ? side >= outer[i] : side <= outer[i]);

/** @type {(inner: number[], margin?: number) => Shape | undefined} The smallest box around an area. */
function boxAround(inner, margin = 0) {
  let best, least = Infinity;
  for (const shape of board.shapes) {
    if (!isBox(shape.edit)) continue;
    const frame = frameOf(shape), area = (frame[2] - frame[0]) * (frame[3] - frame[1]);
    if (area <= least && contains(widened(frame, margin), inner)) [best, least] = [shape, area];
  }
  return best;
}

/** @type {(box: Shape, point: Point) => boolean} */
const isCentral = (box, point) => overlap(around(middleOf(frameOf(box)), nearBox / view.scale), around(point));

/**
 * The rectangle or ellipse that a click on the empty space in it means. The space in a large frame is for other shapes.
 * @param {Point} point
 */
export function holderAt(point) {
  const box = boxAround(around(point));
  return box && takesLabel(box.edit) && isCentral(box, point) ? box : undefined;
}

/**
 * The key of the box that the end of an arrow would follow, or ''. A line within a box does not follow it.
 * @type {(end: Point, otherEnd: Point) => string}
 */
export function targetAt(end, otherEnd) {
  const box = boxAround(around(end), 2 * nearLine / view.scale);
  if (!box || contains(boxOf(box), around(otherEnd))) return '';
  return isCentral(box, end) || !contains(widened(frameOf(box), -nearBox / view.scale), around(end)) ? box.edit.key : '';
}

// The selected shapes, and the texts that stand directly in its boxes. People also label boxes that way.
export function selectedWithTexts() {
  const frames = selected().filter(shape => isBox(shape.edit)).slice(0, maxCompared).map(frameOf);
  /** @type {(text: Shape) => number[]} Its start, because the width depends on the fonts. */
  const startOf = ({ edit: { points }, x, y }) => around({ x: points[0] + x, y: points[1] + y });
  const texts = board.shapes
    .filter(shape => shape.edit.op === 'text' && !selection.has(shape.edit.key) && frames.some(frame => contains(frame, startOf(shape))))
    .slice(0, maxCompared);
  const carried = new Set(texts.filter(text => selection.has(boxAround(startOf(text))?.edit.key ?? '')));
  return board.shapes.filter(shape => selection.has(shape.edit.key) || carried.has(shape));
}

/**
 * An arrow that is moved without any box lets go of its boxes. Otherwise it could not be moved.
 * @type {(shapes: Shape[], dx: number, dy: number) => Edit[]}
 */
export function moves(shapes, dx, dy) {
  const hasBox = shapes.some(shape => isBox(shape.edit));
  return shapes.flatMap(({ edit, x, y }) => {
    /** @type {Edit[]} */
    const edits = [{ op: 'move', key: edit.key, points: [round(x + dx), round(y + dy)] }];
    const ends = /** @type {const} */ (['from', 'to']).filter(end => edit[end] && (!hasBox || board.states.get(edit[end])?.isRemoved));
    if (isLine(edit) && ends.length) {
      edits.push({ op: 'change', key: edit.key, points: edit.points.map(round), ...Object.fromEntries(ends.map(end => [end, ''])) });
    }
    return edits;
  });
}

/** @type {(shapes: Shape[]) => boolean} */
export const isOneLine = shapes => shapes.length === 1 && isLine(shapes[0].edit);

/**
 * The ends of a single line, or else the corners: top left, top right, bottom left and bottom right.
 * @type {(shapes: Shape[]) => Point[]}
 */
export function handlesOf(shapes) {
  if (!shapes.length) return [];
  const { edit: { points }, x, y } = shapes[0], box = shapes.map(boxOf).reduce(union);
  if (isOneLine(shapes)) return [0, 2].map(i => ({ x: points[i] + x, y: points[i + 1] + y }));
  return [1, 3].flatMap(row => [0, 2].map(column => ({ x: box[column], y: box[row] })));
}

/**
 * Moves one corner, and keeps the opposite one. Texts and pictures keep their proportions.
 * @type {(shapes: Shape[], corner: number, by: number[], keepsRatio?: boolean) => Edit[]}
 */
export function resizes(shapes, corner, by, keepsRatio = false) {
  const frame = shapes.map(frameOf).reduce(union), grows = [corner % 2 === 1, corner > 1];
  const fixed = [0, 1].map(axis => frame[grows[axis] ? axis : axis + 2]);
  let factors = [0, 1].map(axis => {
    const side = frame[axis + 2] - frame[axis];
    return side ? Math.max(Math.min(side, minSide), side + (grows[axis] ? by[axis] : -by[axis])) / side : 1;
  });
  if (keepsRatio || shapes.every(({ edit }) => edit.op === 'text' || edit.op === 'picture')) {
    const factor = factors[Math.abs(by[0]) >= Math.abs(by[1]) ? 0 : 1];
    factors = [factor, factor];
  }
  return shapes.map(({ edit, x, y }) => {
    const points = (edit.op === 'pen' ? extentOf(edit) : edit.points).map((value, i) => {
      const axis = i % 2, offset = axis ? y : x;
      return round(fixed[axis] + (value + offset - fixed[axis]) * factors[axis] - offset);
    });
    const width = Math.max(minSize, Math.min(maxSize, Math.round((edit.width ?? 0) * Math.min(...factors))));
    return { op: 'change', key: edit.key, points, ...edit.op === 'text' && { width } };
  });
}

/** @type {(lineWidth: number) => number} The height of letters for a position of the slider. */
export const sizeFor = lineWidth => 24 + 3 * lineWidth;

/** @type {(name: 'color' | 'width', valueFor: (edit: Edit) => string | number) => Edit[]} */
export const restyles = (name, valueFor) => selected()
  .filter(({ edit }) => edit.op !== 'picture' && edit[name] !== valueFor(edit))
  .map(({ edit }) => ({ op: 'change', key: edit.key, [name]: valueFor(edit) }));

/** @type {Shape | undefined} */
let described;

/**
 * Says what a shape reads, who added it, and when.
 * @param {Shape | undefined} shape
 */
export async function describe(shape) {
  described = shape;
  part('.about').textContent = '';
  if (!shape?.id) return;
  const name = await get(`/author?account=${shape.author}`, response => response.text());
  const { op, label, text } = shape.edit, words = op === 'text' ? text : label;
  const what = words?.slice(0, 60) || part(`[data-action=${op}]:not([data-action=picture])`)?.title;
  if (described === shape) part('.about').textContent = `${what ? `${what}: ` : ''}${fill(data.by, name, timeText(timeOf(shape.id)))}`;
}
