// A whiteboard (docs/use/drawings.md): connects its view, buttons and keys with the modules whiteboard-*.js.

// The addresses in the page contain the version.
const load = (/** @type {string} */ name) =>
  import(/** @type {HTMLLinkElement} */ (document.querySelector(`link[href^="/js/${name}.js"]`)).href);
/** @type {typeof import('./drawing.js')} */
const { root, data, draws, part, button, onClick, enable, view, createView, directionOf, createHistory, get, follow } =
  await load('drawing');
/** @type {typeof import('./whiteboard-shapes.js')} */
const { preview, lineOf } = await load('whiteboard-shapes');
/** @type {typeof import('./whiteboard-paint.js')} */
const { boxOf, boundsOf, visibleBox, widened, overlap, middleOf, paintShape, downloadPng } = await load('whiteboard-paint');
/** @type {typeof import('./whiteboard-store.js')} */
const { board, canEdit, isPast, receive, showHistory, shownTime, save, act, undo, redo, update } = await load('whiteboard-store');
/** @type {typeof import('./whiteboard-selection.js')} */
const { selection, select, selected, selectedWithTexts, shapeAt, handlesOf, moves, resizes, restyles, sizeFor, describe } =
  await load('whiteboard-selection');
/** @type {typeof import('./whiteboard-writing.js')} */
const { style, rewrite, hasWords } = await load('whiteboard-writing');
/** @type {typeof import('./whiteboard-cursors.js')} */
const { point, receiveCursors, paintCursors, inPixels } = await load('whiteboard-cursors');
/** @type {typeof import('./whiteboard-tools.js')} */
const { current, pointer, choose, toolButtons, writeAt } = await load('whiteboard-tools');
/** @type {typeof import('./whiteboard-clipboard.js')} */
const { copy, paste, duplicate, removeSelected } = await load('whiteboard-clipboard');

/**
 * @typedef {import('./whiteboard-shapes.js').Shape} Shape
 * @typedef {import('./whiteboard-shapes.js').Point} Point
 */

/** @type {Point | undefined} The pointer of the keyboard. */
let keyPoint;

// --- Keys ----------------------------------------------------------------------------------------------------------------------------

/** @param {number} by 1 for the next shape, -1 for the previous one. */
function selectNext(by) {
  const { shapes } = board, index = shapes.findLastIndex(shape => selection.has(shape.edit.key));
  const shape = shapes.at(index < 0 ? Math.min(0, by) : (index + by) % shapes.length);
  if (!shape) return;
  keyPoint = middleOf(boxOf(shape));
  surface.reveal(keyPoint);
  select([shape.edit]);
  choose(draws ? 'select' : 'hand');
  describe(shape);
}

/** @type {(direction: number[], event: KeyboardEvent) => void} */
function pressArrow(direction, event) {
  const isCommand = event.ctrlKey || event.metaKey;
  const [dx, dy] = direction.map(sign => sign * (event.shiftKey && !isCommand ? 50 : 10) / view.scale);
  if (isCommand && canEdit() && selected().length) {
    act(event.shiftKey ? resizes(selected(), 3, [dx, dy]) : moves(selectedWithTexts(), dx, dy));
    return;
  }
  const { x, y } = keyPoint ?? surface.middle();
  keyPoint = { x: x + dx, y: y + dy };
  surface.reveal(keyPoint);
  pointer.move(keyPoint);
  point(keyPoint);
}

function pressEnter() {
  keyPoint ??= surface.middle();
  if (current.gesture) pointer.up();
  else if (canEdit() && current.tool !== 'hand') pointer.down(keyPoint);
  else describe(shapeAt(keyPoint));
}

function selectAll() {
  select(board.shapes.map(shape => shape.edit));
  choose('select');
}

/** @type {(action: string) => () => void} */
const click = action => () => button(action)?.click();

/** @param {KeyboardEvent} event */
function pressKey(event) {
  const direction = directionOf(event), key = event.key.toLowerCase();
  /** @type {Record<string, (() => void) | false>} */
  const commands = {
    z: click(event.shiftKey ? 'redo' : 'undo'),
    y: click('redo'),
    a: canEdit() && selectAll,
    d: canEdit() && duplicate,
  };
  /** @type {typeof commands} */
  const keys = {
    enter: pressEnter,
    escape: Boolean(current.gesture || selection.size) && (() => {
      selection.clear();
      pointer.cancel(false);
    }),
    delete: click('delete'),
    backspace: click('delete'),
    f2: canEdit() && (selection.size ? click('edit') : () => writeAt(keyPoint ?? surface.middle())),
    n: () => selectNext(event.shiftKey ? -1 : 1),
    ...Object.fromEntries(toolButtons.map((one, i) => [i + 1, () => one.click()])),
  };
  const action = direction ? () => pressArrow(direction, event) : (event.ctrlKey || event.metaKey ? commands : keys)[key];
  if (!action || event.altKey) return false;
  action();
  return true;
}

// --- The view ------------------------------------------------------------------------------------------------------------------------

/** @type {Shape[]} The shapes on the back layer. */
let painted = [];
/** @type {Map<string, Shape | undefined>} The shapes that the current gesture alters. They are on the front layer. */
let lifted = new Map();

/**
 * Usually shapes were only added.
 * @type {(context: CanvasRenderingContext2D, isEmpty: boolean) => void}
 */
function paintBack(context, isEmpty) {
  lifted = preview(board.states, current.gesture?.edits ?? []);
  const wanted = board.shapes.filter(shape => !lifted.has(shape.edit.key));
  /** @type {(a: Shape, b?: Shape) => boolean} */
  const isSame = (a, b) => a.edit.key === b?.edit.key && a.x === b.x && a.y === b.y && a.look === b.look;
  const kept = !isEmpty && painted.every((shape, i) => isSame(shape, wanted[i])) ? painted.length : 0;
  const [left, top, right, bottom] = widened(visibleBox(), 1), near = widened(visibleBox(), 200);
  if (!kept) context.clearRect(left, top, right - left, bottom - top);
  for (const shape of wanted.slice(kept)) if (overlap(boxOf(shape), near)) paintShape(context, shape);
  painted = wanted;
}

/** @param {CanvasRenderingContext2D} context */
function paintFront(context) {
  for (const shape of lifted.values()) if (shape) paintShape(context, shape);
  const shown = selected().map(shape => lifted.get(shape.edit.key) ?? shape);
  // The boxes that an arrow is about to follow.
  const targets = new Set(current.gesture?.edits?.flatMap(edit => [edit.from, edit.to]).filter(Boolean));
  const marked = targets.size ? board.shapes.filter(shape => targets.has(shape.edit.key)) : [];
  Object.assign(context, { strokeStyle: '#2f6fd0', fillStyle: '#ffffff', lineWidth: 1.5 / view.scale });
  for (const box of [...shown, ...marked].map(boxOf).concat(current.gesture?.frame ? [current.gesture.frame] : [])) {
    const [left, top, right, bottom] = widened(box, 3 / view.scale);
    context.strokeRect(left, top, right - left, bottom - top);
  }
  /** @type {(at: Point, path: string) => void} */
  const mark = (at, path) => inPixels(context, at, () => {
    context.fill(new Path2D(path));
    Object.assign(context, { lineWidth: 2 }).stroke(new Path2D(path));
  });
  for (const handle of canEdit() ? handlesOf(shown) : []) mark(handle, 'M-5-5H5V5H-5z');
  if (keyPoint) mark(keyPoint, 'M-8 0H8M0-8V8');
  paintCursors(context);
}

const surface = createView({
  minScale: .0002,
  maxScale: 8,
  maxFitScale: .5,
  bounds: () => boundsOf(board.shapes),
  ...pointer,
  pans: () => current.tool === 'hand' || !canEdit(),
  click: (/** @type {Point} */ at) => describe(shapeAt(at)),
  key: pressKey,
  hover(/** @type {Point} */ at) {
    if (keyPoint) surface.paint();
    keyPoint = undefined;
    point(at);
  },
  paintBack,
  paintFront,
});

root.addEventListener('pictureload', () => surface.paint(true));
root.addEventListener('update', () => {
  const chosen = canEdit() ? selected() : [];
  enable('undo', canEdit() && board.undoable.length);
  enable('redo', canEdit() && board.redoable.length);
  enable('edit', chosen.length === 1 && hasWords(chosen[0]));
  for (const action of ['delete', 'copy']) enable(action, chosen.length);
  for (const action of ['picture', 'paste']) enable(action, canEdit());
  enable('restore', isPast());
  surface.paint();
});

// --- Buttons -------------------------------------------------------------------------------------------------------------------------

const history = createHistory(showHistory);

/** @param {{ op: string, at?: string }} edit */
function moderate(edit) {
  board.undoable.length = board.redoable.length = 0;
  history.end();
  save([/** @type {import('./whiteboard-shapes.js').Edit} */ (edit)]);
}

onClick({
  ...Object.fromEntries(toolButtons.map(({ dataset: { action = '' } }) => [action, () => choose(action)])),
  picture: () => part('[type=file]').click(),
  undo,
  redo,
  copy,
  paste,
  edit: () => rewrite(selected()[0]),
  delete: removeSelected,
  png: () => downloadPng(board.shapes, button('png').value),
  clear: () => confirm(data.confirm) && moderate({ op: 'clear' }),
  restore: () => moderate({ op: 'restore', at: new Date(shownTime()).toISOString() }),
});
// A button that becomes disabled would lose the focus, and with it the keys.
for (const one of ['undo', 'redo', 'delete'].map(button)) one?.addEventListener('click', () => one.disabled && surface.focus());
// Not `change`, because the selection can have another color than the chosen one.
for (const input of root.querySelectorAll('[name=color]')) {
  input.addEventListener('click', () => canEdit() && act(restyles('color', () => style().color)));
}
part('[name=width]')?.addEventListener('change', () => {
  if (canEdit()) act(restyles('width', ({ op }) => op === 'text' ? sizeFor(style().width) : style().width));
});
part('[role=application]').addEventListener('dblclick', (/** @type {MouseEvent} */ event) => {
  if (!canEdit() || ['pen', 'eraser', 'text'].includes(current.tool)) return;
  writeAt({ x: view.x + event.offsetX / view.scale, y: view.y + event.offsetY / view.scale });
});

const first = await get('/changes');
receive(first.edits);
choose(draws ? 'pen' : 'hand');
surface.fit();
follow(first.position, (/** @type {typeof first} */ changes) => receive(changes.edits), {
  cursors(/** @type {MessageEvent<string>} */ event) {
    receiveCursors(event.data);
    update();
  },
});

// What the server hashes, to compare a page with a node.
Object.assign(root, { state: () => new TextEncoder().encode(board.shapes.map(lineOf).join('')) });
