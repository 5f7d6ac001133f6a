// From the edits of a whiteboard to its shapes, by the rules of Whiteboard.cs and ShapeGeometry.cs. Pure.

/**
 * @typedef {{ op: string, key: string, points?: number[], color?: string, width?: number, text?: string, label?: string,
 *   from?: string, to?: string, at?: string }} Edit
 * @typedef {Edit & { points: number[] }} Figure An edit that adds a shape.
 * @typedef {{ id?: string, author: string, edit: Edit }} Entry An edit has no id until it is saved.
 * @typedef {{ id?: string, author: string, origin: Figure, x: number, y: number, change?: Edit, isRemoved?: boolean }} State
 * @typedef {{ id?: string, author: string, edit: Figure, x: number, y: number, look: string }} Shape
 *   `edit` includes the changes. `look` is empty if it is the edit that added the shape, and differs after each change.
 * @typedef {{ x: number, y: number }} Point
 */

// The distance between a box and an arrow.
const gap = 10;

/** @type {(id: string) => number} */
export const timeOf = id => parseInt(id.slice(0, 8) + id.slice(9, 13), 16);
/**
 * @param {Edit} edit
 * @returns {edit is Figure}
 */
export const addsShape = edit => !['move', 'change', 'remove', 'show', 'clear', 'restore'].includes(edit.op);
/** @type {(edit: Edit) => boolean} */
export const isLine = ({ op }) => op === 'line' || op === 'arrow';
/** @type {(edit: Edit) => boolean} */
export const isBox = ({ op }) => op === 'rectangle' || op === 'ellipse' || op === 'picture';
/** @type {(edit: Edit) => boolean} */
export const takesLabel = edit => isLine(edit) || edit.op === 'rectangle' || edit.op === 'ellipse';
/** @type {(value: number) => number} */
const round = value => Math.floor(value + .5);

/**
 * Left, top, right and bottom of its points.
 * @param {Figure} figure
 */
export function extentOf({ op, points }) {
  const [xs, ys] = [0, 1].map(axis => points.filter((_, i) => i % (op === 'pen' ? 3 : 2) === axis));
  return [Math.min(...xs), Math.min(...ys), Math.max(...xs), Math.max(...ys)];
}

/** @type {(state: State, edit: Edit) => State} */
function applied(state, edit) {
  if (edit.op === 'move' && edit.points) return { ...state, x: edit.points[0], y: edit.points[1] };
  if (edit.op === 'change') return { ...state, change: { ...state.change, ...edit } };
  return edit.op === 'remove' || edit.op === 'show' ? { ...state, isRemoved: edit.op === 'remove' } : state;
}

/**
 * The states of all shapes by key, from back to front.
 * @param {Entry[]} all In the order of their ids.
 */
export function fold(all) {
  const effective = [];
  for (let i = all.length - 1, end = Infinity; i >= 0; i--) {
    const { id, edit } = all[i];
    if (end < Infinity && (!id || timeOf(id) > end)) continue;
    if (edit.op === 'clear') break;
    if (edit.op === 'restore') end = Date.parse(edit.at ?? '');
    else effective.push(all[i]);
  }
  /** @type {Map<string, State>} */
  const states = new Map();
  for (const { id, author, edit } of effective.reverse()) {
    if (addsShape(edit) && !states.has(edit.key)) states.set(edit.key, { id, author, origin: edit, x: 0, y: 0 });
  }
  for (const { edit } of effective) {
    const state = states.get(edit.key);
    if (state) states.set(edit.key, applied(state, edit));
  }
  return states;
}

/** @type {(state: State) => number[]} */
function pointsOf({ origin, change }) {
  const box = change?.points;
  if (box?.length !== (origin.op === 'text' ? 2 : 4)) return origin.points;
  if (origin.op !== 'pen') return box;
  const own = extentOf(origin);
  return origin.points.map((value, i) => {
    const axis = i % 3;
    if (axis === 2) return value;
    return box[axis] + round((value - own[axis]) * (box[axis + 2] - box[axis]) / Math.max(1, own[axis + 2] - own[axis]));
  });
}

/** @type {(box: State) => Point} */
function centerOf(box) {
  const p = pointsOf(box);
  return { x: (p[0] + p[2]) / 2 + box.x, y: (p[1] + p[3]) / 2 + box.y };
}

/** @type {(box: State, towards: Point) => Point} */
function edgeOf(box, towards) {
  const p = pointsOf(box), center = centerOf(box), margin = gap + (box.change?.width ?? box.origin.width ?? 0) / 2;
  const dx = towards.x - center.x, dy = towards.y - center.y;
  const u = Math.abs(dx) / (Math.abs(p[2] - p[0]) / 2 + margin), v = Math.abs(dy) / (Math.abs(p[3] - p[1]) / 2 + margin);
  const radii = box.origin.op === 'ellipse' ? Math.sqrt(u * u + v * v) : Math.max(u, v);
  return radii <= 1 ? center : { x: center.x + dx / radii, y: center.y + dy / radii };
}

/** @typedef {(key: string) => State | undefined} Find */

/**
 * The keys of the shapes that the two ends of a line follow.
 * @type {(state: State) => (string | undefined)[]}
 */
const targetsOf = ({ origin, change }) => isLine(origin) ? [change?.from ?? origin.from, change?.to ?? origin.to] : [];

/** @type {(state: State, find: Find) => number[] | undefined} */
function endsOf(state, find) {
  const keys = targetsOf(state);
  if (!keys.some(Boolean)) return undefined;
  const [from, to] = keys.map((key, i) => {
    const box = key && !(i && key === keys[0]) ? find(key) : undefined;
    return box && isBox(box.origin) ? box : undefined;
  });
  const p = pointsOf(state);
  const start = from ? centerOf(from) : { x: p[0] + state.x, y: p[1] + state.y };
  const end = to ? centerOf(to) : { x: p[2] + state.x, y: p[3] + state.y };
  return [from ? edgeOf(from, end) : start, to ? edgeOf(to, start) : end].flatMap(({ x, y }) => [round(x) - state.x, round(y) - state.y]);
}

/**
 * The last result for each shape. Outlines are remembered by the identity of their edit.
 * @type {WeakMap<Figure, { look: string, edit: Figure }>}
 */
const derived = new WeakMap();

/** @type {(state: State, find: Find) => Shape} */
export function shapeOf(state, find) {
  const { id, author, origin, change, x, y } = state;
  if (!change && (origin.label ?? origin.from ?? origin.to) === undefined) return { id, author, edit: origin, x, y, look: '' };
  const ends = endsOf(state, find), look = JSON.stringify([change, ends]);
  let known = derived.get(origin);
  if (known?.look !== look) {
    const text = origin.op === 'text' ? change?.text ?? origin.text : origin.text;
    known = { look, edit: { ...origin, ...change, op: origin.op, text, points: ends ?? pointsOf(state) } };
    derived.set(origin, known);
  }
  return { id, author, x, y, ...known };
}

/**
 * The shapes that further edits would add or alter, by key. Those that they would remove are undefined.
 * @param {Map<string, State>} states
 * @param {Edit[]} edits
 */
export function preview(states, edits) {
  /** @type {Map<string, State>} */
  const altered = new Map();
  /** @type {Find} */
  const find = key => altered.get(key) ?? states.get(key);
  for (const edit of edits) {
    const state = find(edit.key);
    if (state) altered.set(edit.key, applied(state, edit));
    else if (addsShape(edit)) altered.set(edit.key, { author: '', origin: edit, x: 0, y: 0 });
  }
  for (const [key, state] of edits.every(addsShape) ? [] : states) {
    if (!altered.has(key) && targetsOf(state).some(target => target && altered.has(target))) altered.set(key, state);
  }
  return new Map([...altered].map(([key, state]) => [key, state.isRemoved ? undefined : shapeOf(state, find)]));
}

/**
 * What the server hashes for a shape.
 * @param {Shape} shape
 */
export function lineOf({ edit, x, y, look }) {
  const fields = look && ` ${edit.points} ${edit.color ?? ''} ${edit.width ?? ''} ${edit.text ?? ''}|${edit.label ?? ''}`;
  return `${edit.key} ${x} ${y}${fields.replaceAll('\n', '\t')}\n`;
}
