// The outlines and boxes of the shapes of a whiteboard, and how they are painted. WhiteboardSvg.cs draws the same.

// The addresses in the page contain the version.
const load = (/** @type {string} */ name) =>
  import(/** @type {HTMLLinkElement} */ (document.querySelector(`link[href^="/js/${name}.js"]`)).href);
/** @type {typeof import('./drawing.js')} */
const { root, part, view } = await load('drawing');
/** @type {typeof import('./whiteboard-shapes.js')} */
const { extentOf, isLine, takesLabel } = await load('whiteboard-shapes');
/** @type {typeof import('./whiteboard-labels.js')} */
const { layOut, lineHeight } = await load('whiteboard-labels');
/** @type {{ getStroke(points: number[][], options: object): number[][] }} */
const { getStroke } = await load('perfect-freehand');

/**
 * @typedef {import('./whiteboard-shapes.js').Figure} Figure
 * @typedef {import('./whiteboard-shapes.js').Point} Point
 * @typedef {{ edit: Figure, x: number, y: number }} Placed
 * @typedef {CanvasRenderingContext2D | OffscreenCanvasRenderingContext2D} Context
 * @typedef {number[]} Box Left, top, right and bottom.
 */

const measuring = /** @type {Context} */ (new OffscreenCanvas(1, 1).getContext('2d'));

/**
 * Remembers a result for each edit.
 * @template T
 * @param {(edit: Figure) => T} compute
 * @returns {(edit: Figure) => T}
 */
function cached(compute) {
  const results = new WeakMap();
  return edit => results.get(edit) ?? results.set(edit, compute(edit)).get(edit);
}

const outlineOf = cached(({ op, points: p, width = 0 }) => {
  const path = new Path2D();
  if (op === 'pen') {
    const points = Array.from({ length: p.length / 3 }, (_, i) => [p[3 * i], p[3 * i + 1], p[3 * i + 2] / 100]);
    const options = { size: width, streamline: .3, simulatePressure: false, last: true };
    for (const [x, y] of getStroke(points, options)) path.lineTo(x, y);
  } else if (op === 'rectangle') path.rect(p[0], p[1], p[2] - p[0], p[3] - p[1]);
  else if (op === 'ellipse')
    path.ellipse((p[0] + p[2]) / 2, (p[1] + p[3]) / 2, Math.abs(p[2] - p[0]) / 2, Math.abs(p[3] - p[1]) / 2, 0, 0, 7);
  else {
    path.moveTo(p[0], p[1]);
    path.lineTo(p[2], p[3]);
    for (const turn of op === 'arrow' ? [.5, -.5] : []) {
      const angle = Math.atan2(p[1] - p[3], p[0] - p[2]) + turn, length = 20 + 3 * width;
      path.moveTo(p[2], p[3]);
      path.lineTo(p[2] + length * Math.cos(angle), p[3] + length * Math.sin(angle));
    }
  }
  return path;
});

/** @type {(edit: Figure) => boolean} */
const hasOutline = edit => edit.op !== 'text' && edit.op !== 'picture';
/** @type {(edit: Figure) => boolean} */
const hasLabel = edit => Boolean(edit.label) && takesLabel(edit);
export const labelOf = cached(layOut);

/** @type {(box: Box, margin: number) => Box} */
export const widened = (box, margin) => box.map((side, i) => side + (i < 2 ? -margin : margin));
/** @type {(box: Box, by: Point) => Box} */
export const shifted = (box, { x, y }) => box.map((side, i) => side + (i % 2 ? y : x));
/** @type {(a: Box, b: Box) => Box} */
export const union = (a, b) => a.map((side, i) => (i < 2 ? Math.min : Math.max)(side, b[i]));
/** @type {(a: Box, b: Box) => boolean} */
export const overlap = (a, b) => a[0] <= b[2] && b[0] <= a[2] && a[1] <= b[3] && b[1] <= a[3];
/** @type {(point: Point, margin?: number) => Box} */
export const around = ({ x, y }, margin = 0) => widened([x, y, x, y], margin);
/** @type {(box: Box) => Point} */
export const middleOf = box => ({ x: (box[0] + box[2]) / 2, y: (box[1] + box[3]) / 2 });

/** @type {(lines: string[], size: number) => number} */
export function widthOf(lines, size) {
  measuring.font = `${size}px sans-serif`;
  return Math.max(...lines.map(line => measuring.measureText(line).width));
}

/** @type {(edit: Figure) => Box} */
function labelBoxOf(edit) {
  const { x, y, width, height } = labelOf(edit);
  return [x - width / 2, y - height / 2, x + width / 2, y + height / 2];
}

// The box of a shape before it was moved.
const ownBoxOf = cached(edit => {
  const { op, points: [x, y], width = 0, text = '' } = edit, lines = text.split('\n');
  if (op === 'text') return [x, y - width, x + widthOf(lines, width), y + width / 4 + (lines.length - 1) * width * lineHeight];
  const box = widened(extentOf(edit), width / 2);
  return hasLabel(edit) ? union(box, labelBoxOf(edit)) : box;
});

/** @type {(shape: Placed) => Box} */
export const boxOf = shape => shifted(ownBoxOf(shape.edit), shape);

export function visibleBox() {
  const { clientWidth, clientHeight } = part('canvas');
  return [view.x, view.y, view.x + clientWidth / view.scale, view.y + clientHeight / view.scale];
}

// Shapes that are far from most others are left out. Otherwise one dot could make all others too small to see. As WhiteboardSvg.Reach.
const reach = 12000;
/** @type {(shapes: Placed[]) => Box} */
export function boundsOf(shapes) {
  const boxes = shapes.map(boxOf), middle = [0, 1].map(i => boxes.map(box => box[i]).sort((a, b) => a - b)[boxes.length >> 1]);
  const near = boxes.filter(box => box.every((side, i) => Math.abs(side - middle[i % 2]) <= reach));
  return boxes.length ? (near.length ? near : boxes).reduce(union) : [0, 0, 1, 1];
}

/**
 * Whether a shape paints something within a distance of a point.
 * @type {(shape: Placed, point: Point, near: number) => boolean}
 */
export function touches(shape, point, near) {
  if (!overlap(boxOf(shape), around(point, near))) return false;
  const { edit } = shape, x = point.x - shape.x, y = point.y - shape.y, isPen = edit.op === 'pen';
  if (!hasOutline(edit) || (hasLabel(edit) && overlap(labelBoxOf(edit), around({ x, y })))) return true;
  measuring.lineWidth = 2 * near + (isPen ? 0 : edit.width ?? 0);
  return measuring.isPointInStroke(outlineOf(edit), x, y) || (isPen && measuring.isPointInPath(outlineOf(edit), x, y));
}

/** @type {Map<string, HTMLImageElement>} */
const pictures = new Map();

/** @param {string} address */
function pictureOf(address) {
  const known = pictures.get(address);
  if (known) return known;
  const picture = new Image();
  let wait = 500;
  picture.onload = () => root.dispatchEvent(new Event('pictureload'));
  // The request can reach a node that has not received a new picture yet.
  picture.onerror = () => {
    wait *= 2;
    if (wait < 30000) setTimeout(() => picture.setAttribute('src', address), wait);
  };
  picture.src = address;
  pictures.set(address, picture);
  return picture;
}

/**
 * A stroke that is this thin on the screen shows no pressure. A line through some of its points is much faster than its outline.
 * @type {(context: Context, edit: Figure, scale: number) => void}
 */
function paintThin(context, { points: p, color, width }, scale) {
  context.beginPath();
  for (let i = 0, last = -1; i < p.length; i += 3) {
    if (last >= 0 && i < p.length - 3 && (Math.abs(p[i] - p[last]) + Math.abs(p[i + 1] - p[last + 1])) * scale < 2) continue;
    context.lineTo(p[i], p[i + 1]);
    last = i;
  }
  Object.assign(context, { strokeStyle: color, lineWidth: width }).stroke();
}

/** @type {(context: Context, lines: string[], size: number, x: number, baseline: number) => void} */
function paintLines(context, lines, size, x, baseline) {
  context.font = `${size}px sans-serif`;
  for (const [i, line] of lines.entries()) context.fillText(line, x, baseline + i * size * lineHeight);
}

/** @type {(context: Context, edit: Figure) => void} */
function paintLabel(context, edit) {
  const { lines, size, x, y, width, height } = labelOf(edit);
  if (isLine(edit)) Object.assign(context, { fillStyle: '#ffffff' }).fillRect(x - width / 2, y - height / 2, width, height);
  paintLines(Object.assign(context, { fillStyle: edit.color, textAlign: 'center' }), lines, size, x, y - height / 2 + size);
  context.textAlign = 'start';
}

/** @type {(context: Context, shape: Placed, scale?: number) => void} */
export function paintShape(context, { edit, x, y }, scale = view.scale) {
  const { op, points, color, width = 0, text = '' } = edit;
  if (x || y) context.translate(x, y);
  context.fillStyle = color ?? '#e2e0d8';
  if (op === 'pen' && width * scale < 1.5 && points.length > 6) paintThin(context, edit, scale);
  else if (op === 'pen') context.fill(outlineOf(edit));
  else if (hasOutline(edit)) {
    Object.assign(context, { strokeStyle: color, lineWidth: width, lineCap: 'round', lineJoin: 'round' }).stroke(outlineOf(edit));
    if (hasLabel(edit)) paintLabel(context, edit);
  } else if (op === 'text') paintLines(context, text.split('\n'), width, points[0], points[1]);
  else {
    const picture = pictureOf(text), [left, top, right, bottom] = ownBoxOf(edit);
    if (picture.naturalWidth) context.drawImage(picture, left, top, right - left, bottom - top);
    else context.fillRect(left, top, right - left, bottom - top);
  }
  if (x || y) context.translate(-x, -y);
}

/** @type {(shapes: Placed[], name: string) => Promise<void>} */
export async function downloadPng(shapes, name) {
  const [left, top, right, bottom] = widened(boundsOf(shapes), 40);
  const scale = Math.min(1, 4096 / Math.max(right - left, bottom - top));
  const canvas = new OffscreenCanvas(Math.ceil((right - left) * scale), Math.ceil((bottom - top) * scale));
  const context = /** @type {Context} */ (canvas.getContext('2d'));
  context.fillStyle = '#ffffff';
  context.fillRect(0, 0, canvas.width, canvas.height);
  context.setTransform(scale, 0, 0, scale, -left * scale, -top * scale);
  for (const shape of shapes) paintShape(context, shape, scale);
  const link = Object.assign(document.createElement('a'), { href: URL.createObjectURL(await canvas.convertToBlob()), download: name });
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60000);
}
