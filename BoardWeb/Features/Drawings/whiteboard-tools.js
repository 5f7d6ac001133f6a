// The tools of a whiteboard: what pressing, moving and releasing the pointer does.

// The addresses in the page contain the version.
const load = (/** @type {string} */ name) =>
  import(/** @type {HTMLLinkElement} */ (document.querySelector(`link[href^="/js/${name}.js"]`)).href);
/** @type {typeof import('./drawing.js')} */
const { root, view } = await load('drawing');
/** @type {typeof import('./whiteboard-shapes.js')} */
const { preview, isLine } = await load('whiteboard-shapes');
/** @type {typeof import('./whiteboard-paint.js')} */
const { boxOf, overlap, around, union, middleOf } = await load('whiteboard-paint');
/** @type {typeof import('./whiteboard-store.js')} */
const { board, act, update, newKey, round, maxPenPoints } = await load('whiteboard-store');
/** @type {typeof import('./whiteboard-selection.js')} */
const { selection, selected, selectedWithTexts, shapeAt, holderAt, targetAt, handlesOf, isOneLine, moves, resizes, describe } =
  await load('whiteboard-selection');
/** @type {typeof import('./whiteboard-writing.js')} */
const { style, write, rewrite, hasWords, hasTappedToFinish } = await load('whiteboard-writing');
/** @type {typeof import('./whiteboard-cursors.js')} */
const { point, showStroke, endStroke } = await load('whiteboard-cursors');

/**
 * @typedef {import('./whiteboard-shapes.js').Edit} Edit
 * @typedef {import('./whiteboard-shapes.js').Shape} Shape
 * @typedef {import('./whiteboard-shapes.js').Point} Point
 * @typedef {object} Gesture
 * @property {(to: Point, event?: PointerEvent) => Edit[] | undefined} [move] Returns all that a release would save, if that has changed.
 * @property {() => void} [end]
 * @property {Edit[]} [edits] They are shown meanwhile, and saved at the end.
 * @property {boolean} [draws] Others see the shape meanwhile, and it is saved even if the browser takes the pointer away.
 * @property {number[]} [frame] The area that is being selected.
 * @typedef {(from: Point, event?: PointerEvent) => Gesture} Tool `event` is missing for the keyboard.
 */

// In pixels: the movement that is still a click, and how near the pointer or a finger must be to a handle.
const jitter = 3, nearHandle = 9, nearHandleByTouch = 20;

/** @type {(a: Point, b: Point) => number} */
const pixelsBetween = (a, b) => Math.hypot(a.x - b.x, a.y - b.y) * view.scale;
/** @type {(event?: PointerEvent) => number} */
const pressureOf = event => event?.pointerType === 'pen' ? Math.round(100 * event.pressure) : 50;
/** @type {(end: Point, otherEnd: Point, event?: PointerEvent) => string} */
const targetOf = (end, otherEnd, event) => event?.ctrlKey || event?.metaKey ? '' : targetAt(end, otherEnd);

/** @type {(from: Point, edits: (to: Point, event?: PointerEvent) => Edit[]) => Gesture} */
function dragging(from, edits) {
  let hasMoved = false;
  return {
    move(to, event) {
      hasMoved ||= pixelsBetween(from, to) >= jitter;
      return hasMoved ? edits(to, event) : undefined;
    },
  };
}

/** @type {Tool} */
function pen(from, event) {
  let stroke = { op: 'pen', key: newKey(), ...style(), points: [round(from.x), round(from.y), pressureOf(event)] };
  return {
    draws: true,
    edits: [stroke],
    move(to, next) {
      const last = stroke.points.slice(-3);
      if (pixelsBetween(to, { x: last[0], y: last[1] }) < 2) return undefined;
      if (stroke.points.length === 3 * maxPenPoints) {
        act([stroke]);
        stroke = { ...stroke, key: newKey(), points: last };
      }
      stroke = { ...stroke, points: [...stroke.points, round(to.x), round(to.y), pressureOf(next)] };
      return [stroke];
    },
  };
}

/** @type {(op: string) => Tool} */
const twoPoints = op => start => {
  const figure = { op, key: newKey(), ...style() };
  return {
    draws: true,
    ...dragging(start, (end, event) => {
      const [from, to] = op === 'arrow' ? [targetOf(start, end, event), targetOf(end, start, event)] : [];
      return [{ ...figure, points: [start.x, start.y, end.x, end.y].map(round), ...from && { from }, ...to && to !== from && { to } }];
    }),
  };
};

/** @type {Tool} */
function eraser(start) {
  /** @type {Set<string>} */
  const keys = new Set();
  let from = start;
  /** @param {Point} to */
  const move = to => {
    const steps = Math.ceil(pixelsBetween(from, to) / 6) || 1;
    for (let i = 1; i <= steps; i++) {
      const shape = shapeAt({ x: from.x + (to.x - from.x) * i / steps, y: from.y + (to.y - from.y) * i / steps });
      if (shape) keys.add(shape.edit.key);
    }
    from = to;
    return [...keys].map(key => ({ op: 'remove', key }));
  };
  return { move, edits: move(start) };
}

/** @type {(from: Point, event?: PointerEvent) => Gesture | undefined} */
function dragHandle(from, event) {
  const shapes = selected(), handles = handlesOf(shapes), distances = handles.map(handle => pixelsBetween(handle, from));
  const least = Math.min(...distances), index = distances.indexOf(least);
  if (least > (event?.pointerType === 'touch' ? nearHandleByTouch : nearHandle)) return undefined;
  // The handles of a small shape would cover all of it.
  if (pixelsBetween(middleOf(shapes.map(boxOf).reduce(union)), from) < least) return undefined;
  if (!isOneLine(shapes)) return dragging(from, (to, next) => resizes(shapes, index, [to.x - from.x, to.y - from.y], next?.shiftKey));
  const [{ edit, x, y }] = shapes;
  return dragging(from, (to, next) => {
    const points = edit.points.toSpliced(2 * index, 2, to.x - x, to.y - y).map(round), target = targetOf(to, handles[1 - index], next);
    return [{ op: 'change', key: edit.key, points, [index ? 'to' : 'from']: target === edit[index ? 'from' : 'to'] ? '' : target }];
  });
}

/** @type {Tool} */
function select(from, event) {
  const resizing = dragHandle(from, event);
  if (resizing) return resizing;
  const shape = shapeAt(from) ?? holderAt(from) ?? selected().find(one => !isLine(one.edit) && overlap(boxOf(one), around(from)));
  if (!event?.shiftKey && !selection.has(shape?.edit.key ?? '')) selection.clear();
  describe(shape);
  if (shape) {
    selection.add(shape.edit.key);
    const shapes = selectedWithTexts();
    return dragging(from, to => moves(shapes, to.x - from.x, to.y - from.y));
  }
  return {
    move(to) {
      this.frame = union(around(from), around(to));
      return undefined;
    },
    end() {
      for (const one of board.shapes) if (this.frame && overlap(boxOf(one), this.frame)) selection.add(one.edit.key);
    },
  };
}

/**
 * Opens the text or label at a point, or a new text.
 * @param {Point} at
 */
export function writeAt(at) {
  const shape = shapeAt(at), meant = shape && hasWords(shape) ? shape : holderAt(at);
  if (meant) rewrite(meant);
  else write(at);
}

/** @type {Record<string, Tool>} */
const tools = {
  select,
  pen,
  eraser,
  text: (at, event) => event && hasTappedToFinish() ? {} : { end: () => writeAt(at) },
  ...Object.fromEntries(['line', 'arrow', 'rectangle', 'ellipse'].map(op => [op, twoPoints(op)])),
};

export const toolButtons = [.../** @type {NodeListOf<HTMLElement>} */ (root.querySelectorAll('.tools button'))];

export const current = {
  tool: 'hand',
  /** @type {Gesture | undefined} */
  gesture: undefined,
};

/** @param {string} name */
export function choose(name) {
  if (name !== 'select') selection.clear();
  current.tool = name;
  for (const one of toolButtons) one.ariaPressed = `${one.dataset.action === name}`;
  update();
}

/** @type {(gesture: Gesture, edits?: Edit[]) => void} */
function show(gesture, edits) {
  if (edits) gesture.edits = edits;
  const [shape] = edits && gesture.draws ? preview(board.states, edits).values() : [];
  if (shape) showStroke(shape.edit);
  update();
}

/** @param {boolean} completes */
function end(completes) {
  const { gesture } = current;
  current.gesture = undefined;
  if (completes) act(gesture?.edits ?? []);
  if (completes) gesture?.end?.();
  if (gesture?.draws) endStroke(completes);
  update();
}

export const pointer = {
  /** @type {(at: Point, event?: PointerEvent) => void} */
  down(at, event) {
    end(Boolean(current.gesture?.draws)); // one that the keyboard has begun
    point(at); // a finger has not hovered before
    current.gesture = tools[current.tool](at, event);
    show(current.gesture, current.gesture.edits);
  },
  /** @type {(at: Point, event?: PointerEvent) => void} */
  move(at, event) {
    if (current.gesture) show(current.gesture, current.gesture.move?.(at, event));
  },
  up: () => end(true),
  /** @param {boolean} wasMeant */
  cancel: wasMeant => end(wasMeant && Boolean(current.gesture?.draws)),
};
