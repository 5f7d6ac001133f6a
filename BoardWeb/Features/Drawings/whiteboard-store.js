// The edits of a whiteboard: those that are saved, the own ones that wait for that, undo and redo.

// The addresses in the page contain the version.
const load = (/** @type {string} */ name) =>
  import(/** @type {HTMLLinkElement} */ (document.querySelector(`link[href^="/js/${name}.js"]`)).href);
/** @type {typeof import('./drawing.js')} */
const { root, data, draws, part, sleep, showFault, post, reasonOf } = await load('drawing');
/** @type {typeof import('./whiteboard-shapes.js')} */
const { fold, shapeOf, extentOf, addsShape, timeOf } = await load('whiteboard-shapes');

/**
 * @typedef {import('./whiteboard-shapes.js').Edit} Edit
 * @typedef {import('./whiteboard-shapes.js').Entry} Entry
 * @typedef {Entry & { id: string }} Saved
 */

// As in DrawingEdit and DrawingWriter. A request also has a limit for its size.
const maxCoordinate = 1e6, maxEdits = 200, maxRequestNumbers = 20000;
export const maxPenPoints = 600;

/** @type {Map<string, Saved>} An edit from before the reader could see the topic can come again with other values. */
const savedById = new Map();
/** @type {Saved[]} In the order of their ids. */
let saved = [];
/** @type {Entry[]} Oldest first. */
let unsaved = [];
/** @type {number | undefined} The number of edits while the history is shown. */
let shownEdits;

export const board = {
  /** @type {Map<string, import('./whiteboard-shapes.js').State>} Also of removed shapes. */
  states: new Map(),
  /** @type {import('./whiteboard-shapes.js').Shape[]} From back to front. */
  shapes: [],
  /** @type {Edit[][]} The edits that take back each own action. */
  undoable: [],
  /** @type {Edit[][]} */
  redoable: [],
};

export const isPast = () => shownEdits !== undefined;
export const canEdit = () => draws && !isPast();
/** @type {(value: number) => number} */
export const round = value => Math.max(-maxCoordinate, Math.min(maxCoordinate, Math.round(value)));
export const newKey = () => [...crypto.getRandomValues(new Uint8Array(8))].map(byte => byte.toString(16).padStart(2, '0')).join('');

// Has the page painted, and its buttons enabled.
export const update = () => root.dispatchEvent(new Event('update'));
/** @type {import('./whiteboard-shapes.js').Find} */
const find = key => board.states.get(key);

function refresh() {
  board.states = fold(isPast() ? saved.slice(0, shownEdits) : [...saved, ...unsaved]);
  board.shapes = [...board.states.values()].filter(state => !state.isRemoved).map(state => shapeOf(state, find));
  update();
}

/** @param {Saved[]} edits */
export function receive(edits) {
  for (const each of edits) savedById.set(each.id, each);
  if (edits.length) saved = [...savedById.values()].sort((a, b) => a.id < b.id ? -1 : 1);
  refresh();
}

// The time of the earlier state that is shown.
export const shownTime = () => shownEdits ? timeOf(saved[shownEdits - 1].id) : timeOf(saved[0].id) - 1;

/** @param {number} share Of the history; 1 for the current state. */
export function showHistory(share) {
  shownEdits = share < 1 && saved.length ? Math.floor(share * saved.length) : undefined;
  refresh();
  return isPast() ? shownTime() : undefined;
}

// Words or a picture can be refused, and must not take other edits with them.
function nextBatch() {
  /** @type {(entry: Entry) => boolean} */
  const goesAlone = ({ edit }) => Boolean(edit.text || edit.label);
  let count = 1;
  for (let numbers = 0; count < Math.min(maxEdits, unsaved.length) && !goesAlone(unsaved[0]) && !goesAlone(unsaved[count]); count++) {
    numbers += unsaved[count].edit.points?.length ?? 0;
    if (numbers >= maxRequestNumbers) break;
  }
  return unsaved.slice(0, count);
}

let isSaving = false;

/**
 * Sends the edits in their order until they are saved or refused. Sending one twice does no harm.
 * @param {Edit[]} edits
 */
export async function save(edits) {
  unsaved = unsaved.concat(edits.map(edit => ({ author: data.me, edit })));
  refresh();
  if (isSaving) return;
  isSaving = true;
  const firstWait = 250, lastWait = 4000;
  for (let wait = firstWait; unsaved.length;) {
    const batch = nextBatch();
    const response = await post(`${data.address}/edits`, { edits: batch.map(each => each.edit) }).catch(() => null);
    const answer = response?.ok ? await response.json().catch(() => null) : undefined, status = response?.status ?? 0;
    const isBusy = status >= 500 || (status === 429 && Number(response?.headers.get('Retry-After')) <= 10);
    if (!response || answer === null || isBusy) {
      if (wait > firstWait) showFault(data.unsaved);
      wait = Math.min(2 * wait, lastWait);
      await sleep(wait);
      continue;
    }
    wait = firstWait;
    if (!answer) showFault(await reasonOf(response));
    else if (part('.fault').textContent === data.unsaved) showFault();
    unsaved = unsaved.slice(batch.length);
    receive(answer ? batch.map((each, i) => ({ ...each, id: answer.ids[i] })) : []);
  }
  isSaving = false;
}

/**
 * What takes an edit back. It sets only the same fields, so what others have changed in the other ones stays.
 * @type {(edit: Edit) => Edit[]}
 */
function reverseOf(edit) {
  const { op, key, ...fields } = edit, state = find(key);
  if (addsShape(edit) || op === 'show') return [{ op: 'remove', key }];
  if (!state) return [];
  if (op === 'remove') return [{ op: 'show', key }];
  if (op === 'move') return [{ op, key, points: [state.x, state.y] }];
  const now = shapeOf(state, find).edit;
  /** @type {Record<string, unknown>} */
  const values = { ...now, points: (now.op === 'pen' ? extentOf(now) : now.points).map(round) };
  return [{ op, key, ...Object.fromEntries(Object.keys(fields).map(name => [name, values[name] ?? ''])) }];
}

/**
 * Saves edits as one action, which can be undone.
 * @param {Edit[]} edits
 */
export function act(edits) {
  if (!edits.length) return;
  showFault();
  board.undoable.push(edits.flatMap(reverseOf));
  board.redoable.length = 0;
  save(edits);
}

/** @type {(from: Edit[][], to: Edit[][]) => void} */
function takeBack(from, to) {
  const edits = canEdit() && from.pop();
  if (!edits) return;
  to.push(edits.flatMap(reverseOf));
  save(edits);
}

export const undo = () => takeBack(board.undoable, board.redoable);
export const redo = () => takeBack(board.redoable, board.undoable);

addEventListener('beforeunload', event => {
  if (unsaved.length) event.preventDefault();
});
