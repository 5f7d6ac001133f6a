// A whiteboard (docs/drawings.md). The page has all edits, and computes the shapes from them.

const load = name => import(document.querySelector(`link[href^="/js/${name}.js"]`).href);
const [{
  root, data, draws, colors, part, button, chosenColor, sleep, fill, timeText, showFault, onClick, enable,
  view, createView, directionOf, createHistory, post, reasonOf, get, follow,
}, { getStroke }] = await Promise.all([load('drawing'), load('perfect-freehand')]);

// As in DrawingEdit and DrawingWriter. A request also has a limit for its size.
const maxPenPoints = 600, maxCoordinate = 1e6, maxEdits = 200, maxRequestNumbers = 20000;

// --- From edits to shapes ----------------------------------------------------------------------------------------------------------

const saved = new Map(); // { id, author, edit } by id
let ordered = []; // the same, in the order of their ids
const unsaved = []; // own edits without an id, oldest first
let shapes = []; // { edit, id, author, x, y } from back to front
let shownEdits; // the number of edits while the history is shown

const timeOf = id => parseInt(id.slice(0, 8) + id.slice(9, 13), 16);
const changesShape = new Set(['move', 'remove', 'show']);

// The same rules as Whiteboard.Shapes on the server.
function fold(all) {
  const effective = [];
  for (let i = all.length - 1, end = Infinity; i >= 0; i--) {
    const { id, edit } = all[i];
    if (end < Infinity && (!id || timeOf(id) > end)) continue;
    if (edit.op === 'clear') break;
    if (edit.op === 'restore') end = Date.parse(edit.at);
    else effective.push(all[i]);
  }
  const result = new Map(), removed = new Set();
  for (const each of effective.reverse()) {
    if (!changesShape.has(each.edit.op) && !result.has(each.edit.key)) result.set(each.edit.key, { ...each, x: 0, y: 0 });
  }
  for (const { edit } of effective) {
    const shape = result.get(edit.key);
    if (edit.op === 'move' && shape) [shape.x, shape.y] = edit.points;
    else if (edit.op === 'remove') removed.add(edit.key);
    else if (edit.op === 'show') removed.delete(edit.key);
  }
  return [...result.values()].filter(shape => !removed.has(shape.edit.key));
}

function add(edits) {
  const fresh = edits.filter(each => !saved.has(each.id));
  for (const each of fresh) saved.set(each.id, each);
  if (fresh.length) ordered = ordered.concat(fresh).sort((a, b) => a.id < b.id ? -1 : 1);
}

function refresh() {
  shapes = fold(shownEdits === undefined ? ordered.concat(unsaved) : ordered.slice(0, shownEdits));
  update();
}

// --- Geometry ----------------------------------------------------------------------------------------------------------------------

const measuring = new OffscreenCanvas(1, 1).getContext('2d');
const pictures = new Map();
const fontOf = edit => `${edit.width}px sans-serif`;

// As WhiteboardSvg.PathOf on the server.
function pathOf({ op, points: p, width }) {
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
}

const boxAround = (xs, ys, margin = 0) =>
  [Math.min(...xs) - margin, Math.min(...ys) - margin, Math.max(...xs) + margin, Math.max(...ys) + margin];

// Remembers a result for each edit.
function cached(compute) {
  const results = new WeakMap();
  return edit => results.get(edit) ?? results.set(edit, compute(edit)).get(edit);
}

const outlineOf = cached(pathOf);
const hasOutline = edit => edit.op !== 'text' && edit.op !== 'picture';

// The box of a shape before it was moved.
const ownBoxOf = cached(edit => {
  const { op, points: p, width = 0 } = edit, step = op === 'pen' ? 3 : 2;
  if (op !== 'text') return boxAround(p.filter((_, i) => i % step === 0), p.filter((_, i) => i % step === 1), width / 2);
  measuring.font = fontOf(edit);
  return [p[0], p[1] - width, p[0] + measuring.measureText(edit.text).width, p[1] + width / 4];
});

const boxOf = shape => ownBoxOf(shape.edit).map((side, i) => side + (i % 2 ? shape.y : shape.x));
const overlap = (a, b) => a[0] <= b[2] && b[0] <= a[2] && a[1] <= b[3] && b[1] <= a[3];

// Shapes that are far from most others are left out. Otherwise one dot could make all others too small to see. As WhiteboardSvg.Reach.
const reach = 12000;
function bounds() {
  const boxes = shapes.map(boxOf), middle = [0, 1].map(i => boxes.map(box => box[i]).sort((a, b) => a - b)[boxes.length >> 1]);
  const near = boxes.filter(box => box.every((side, i) => Math.abs(side - middle[i % 2]) <= reach));
  const union = (a, b) => a.map((side, i) => (i < 2 ? Math.min : Math.max)(side, b[i]));
  return boxes.length ? (near.length ? near : boxes).reduce(union) : [0, 0, 1, 1];
}

// The top shape at a point.
function shapeAt({ x, y }) {
  const near = 6 / view.scale;
  return shapes.findLast(shape => {
    if (!overlap(boxOf(shape), [x - near, y - near, x + near, y + near])) return false;
    const path = hasOutline(shape.edit) && outlineOf(shape.edit), isPen = shape.edit.op === 'pen', at = [x - shape.x, y - shape.y];
    measuring.lineWidth = 2 * near + (isPen ? 0 : shape.edit.width);
    return !path || measuring.isPointInStroke(path, ...at) || (isPen && measuring.isPointInPath(path, ...at));
  });
}

function pictureOf(address) {
  if (!pictures.has(address)) pictures.set(address, Object.assign(new Image(), { onload: () => surface.paint(true), src: address }));
  return pictures.get(address);
}

// A stroke that is this thin on the screen shows no pressure. A line through some of its points is much faster than its outline.
function paintThin(context, { points: p, color, width }, scale) {
  context.beginPath();
  for (let i = 0, last = -1; i < p.length; i += 3) {
    if (last >= 0 && i < p.length - 3 && (Math.abs(p[i] - p[last]) + Math.abs(p[i + 1] - p[last + 1])) * scale < 2) continue;
    context.lineTo(p[i], p[i + 1]);
    last = i;
  }
  context.strokeStyle = color;
  context.lineWidth = width;
  context.stroke();
}

function paintShape(context, { edit, x, y }, scale = view.scale) {
  if (x || y) context.translate(x, y);
  context.fillStyle = edit.color ?? '#e2e0d8';
  if (edit.op === 'pen' && edit.width * scale < 1.5 && edit.points.length > 6) paintThin(context, edit, scale);
  else if (edit.op === 'pen') context.fill(outlineOf(edit));
  else if (hasOutline(edit)) {
    Object.assign(context, { strokeStyle: edit.color, lineWidth: edit.width, lineCap: 'round', lineJoin: 'round' });
    context.stroke(outlineOf(edit));
  } else if (edit.op === 'text') {
    context.font = fontOf(edit);
    context.fillText(edit.text, ...edit.points);
  } else {
    const picture = pictureOf(edit.text), box = ownBoxOf(edit), place = [box[0], box[1], box[2] - box[0], box[3] - box[1]];
    if (picture.naturalWidth) context.drawImage(picture, ...place);
    else context.fillRect(...place);
  }
  if (x || y) context.translate(-x, -y);
}

// --- Saving, undo and redo -----------------------------------------------------------------------------------------------------------

const undoable = [], redoable = []; // pairs of lists of edits: what was done, and what undoes it
let isSaving = false;

// Sends the edits in their order until they are saved or refused. Sending one twice does no harm.
async function save(edits) {
  unsaved.push(...edits.map(edit => ({ author: data.me, edit })));
  refresh();
  if (isSaving) return;
  isSaving = true;
  for (let wait = 250; unsaved.length;) {
    // A text or a picture can be refused, and must not take other edits with it.
    let numbers = 0;
    const fits = ({ edit }, i) =>
      !i || (i < maxEdits && !edit.text && !unsaved[0].edit.text && (numbers += edit.points?.length ?? 0) < maxRequestNumbers);
    const batch = unsaved.slice(0, unsaved.concat(null).findIndex((each, i) => !each || !fits(each, i)));
    const response = await post(`${data.address}/edits`, { edits: batch.map(each => each.edit) }).catch(() => null);
    const answer = response?.ok ? await response.json().catch(() => null) : undefined;
    const isBusy = response?.status >= 500 || (response?.status === 429 && response.headers.get('Retry-After') <= 10);
    if (!response || answer === null || isBusy) {
      if (wait > 250) showFault(data.unsaved);
      await sleep(wait = Math.min(2 * wait, 4000));
      continue;
    }
    wait = 250;
    unsaved.splice(0, batch.length);
    if (answer) add(batch.map((each, i) => ({ ...each, id: answer.ids[i] })));
    if (!answer) showFault(await reasonOf(response));
    else if (part('.fault').textContent === data.unsaved) showFault();
    refresh();
  }
  isSaving = false;
}

function change(edits, reverse) {
  if (!edits.length) return;
  showFault();
  undoable.push([edits, reverse]);
  redoable.length = 0;
  save(edits);
}

function takeBack(from, to) {
  if (!from.length || !canEdit()) return;
  const [done, reverse] = from.pop();
  // A shape is added only once.
  to.push([reverse, done.map(edit => changesShape.has(edit.op) ? edit : { op: 'show', key: edit.key })]);
  save(reverse);
}

const newKey = () => [...crypto.getRandomValues(new Uint8Array(8))].map(byte => byte.toString(16).padStart(2, '0')).join('');
const each = (op, keys) => [...keys].map(key => ({ op, key }));
const remove = keys => change(each('remove', keys), each('show', keys));

function create(edit) {
  const key = newKey();
  change([{ ...edit, key }], each('remove', [key]));
}

addEventListener('beforeunload', event => { if (unsaved.length) event.preventDefault(); });

// --- Tools -------------------------------------------------------------------------------------------------------------------------

const toolButtons = [...root.querySelectorAll('.tools button')], textBox = part('[name=text]');
const selection = new Set(), erased = new Set(); // keys
let tool = 'hand', gesture, keyPoint, cursors = [];

const canEdit = () => draws && shownEdits === undefined;
const round = value => Math.max(-maxCoordinate, Math.min(maxCoordinate, Math.round(value)));
const style = () => ({ color: colors[chosenColor()], width: Number(part('[name=width]').value) });
const selected = () => shapes.filter(shape => selection.has(shape.edit.key));
const pressureOf = event => event?.pointerType === 'pen' ? Math.round(100 * event.pressure) : 50;

// A tool returns a gesture: move(point, event) and end(), and what is shown meanwhile: `edit`, a `frame`, or the `offset` of the selection.
const tools = {
  pen(from, event) {
    const start = points => ({ op: 'pen', ...style(), points });
    return {
      edit: start([round(from.x), round(from.y), pressureOf(event)]),
      move({ x, y }, next) {
        const { points } = this.edit, point = [round(x), round(y), pressureOf(next)];
        if (Math.hypot(x - points.at(-3), y - points.at(-2)) * view.scale < 2) return;
        if (points.length === 3 * maxPenPoints) this.end();
        this.edit = start([...points.length === 3 * maxPenPoints ? points.slice(-3) : points, ...point]);
      },
      end() { create(this.edit); },
    };
  },
  ...Object.fromEntries(['line', 'arrow', 'rectangle', 'ellipse'].map(op => [op, from => ({
    move(to) { this.edit = { op, ...style(), points: [from.x, from.y, to.x, to.y].map(round) }; },
    end() { if (this.edit) create(this.edit); },
  })])),
  text: at => ({ move() {}, end: () => write(at) }),
  eraser(from) {
    const result = {
      move(to) {
        const steps = Math.ceil(Math.hypot(to.x - from.x, to.y - from.y) * view.scale / 6) || 1;
        for (let i = 1; i <= steps; i++) {
          const shape = shapeAt({ x: from.x + (to.x - from.x) * i / steps, y: from.y + (to.y - from.y) * i / steps });
          if (shape) erased.add(shape.edit.key);
        }
        from = to;
      },
      end: () => remove(erased),
    };
    result.move(from);
    return result;
  },
  select(from, event) {
    const shape = shapeAt(from) ?? selected().find(one => overlap(boxOf(one), [from.x, from.y, from.x, from.y]));
    if (!event?.shiftKey && !selection.has(shape?.edit.key)) selection.clear();
    describe(shape);
    if (!shape) {
      return {
        move(to) { this.frame = boxAround([from.x, to.x], [from.y, to.y]); },
        end() { for (const one of shapes) if (this.frame && overlap(boxOf(one), this.frame)) selection.add(one.edit.key); },
      };
    }
    selection.add(shape.edit.key);
    const moves = (dx, dy) => selected().map(one => ({ op: 'move', key: one.edit.key, points: [round(one.x + dx), round(one.y + dy)] }));
    return {
      move(to) { this.offset = [to.x - from.x, to.y - from.y]; },
      end() { if (this.offset) change(moves(...this.offset), moves(0, 0)); },
    };
  },
};

function choose(name) {
  tool = name;
  selection.clear();
  for (const one of toolButtons) one.ariaPressed = `${one.dataset.action === name}`;
  update();
}

let described;
async function describe(shape) {
  described = shape;
  part('.about').textContent = '';
  if (!shape?.id) return;
  const name = await get(`/author?account=${shape.author}`, response => response.text());
  if (described === shape) part('.about').textContent = fill(data.by, name, timeText(timeOf(shape.id)));
}

function write(at) {
  const { color, width } = style(), size = 24 + 3 * width;
  const place = { left: `${(at.x - view.x) * view.scale}px`, top: `${(at.y - size - view.y) * view.scale}px` };
  Object.assign(textBox.style, place, { color, fontSize: `${Math.max(12, size * view.scale)}px` });
  Object.assign(textBox, { hidden: false, value: '' });
  textBox.onblur = () => {
    const text = textBox.value.replace(/\p{Cc}/gu, ' ').trim();
    Object.assign(textBox, { hidden: true, onblur: null });
    if (text) create({ op: 'text', color, width: size, points: [round(at.x), round(at.y)], text });
  };
  textBox.focus();
}

async function addPicture(file) {
  const response = await post(`/file?name=${encodeURIComponent(file.name)}`, file).catch(() => null);
  if (!response?.ok) return showFault(await reasonOf(response));
  // The answer is Markdown. The address of a picture contains its size.
  const [, text, width, height] = /\((\/f\/.*-(\d+)x(\d+)\.\w+)\)$/.exec(await response.text()) ?? [];
  if (!text) return showFault(data.failed);
  const { x, y } = surface.middle(), half = Math.min(1, 300 / Math.max(width, height)) / view.scale / 2;
  create({ op: 'picture', text, points: [x - width * half, y - height * half, x + width * half, y + height * half].map(round) });
  choose('select');
}

function exportPng() {
  const [left, top, right, bottom] = bounds().map((side, i) => side + (i < 2 ? -40 : 40));
  const scale = Math.min(1, 4096 / Math.max(right - left, bottom - top));
  const canvas = new OffscreenCanvas(Math.ceil((right - left) * scale), Math.ceil((bottom - top) * scale));
  const context = canvas.getContext('2d');
  context.fillStyle = '#ffffff';
  context.fillRect(0, 0, canvas.width, canvas.height);
  context.setTransform(scale, 0, 0, scale, -left * scale, -top * scale);
  for (const shape of shapes) paintShape(context, shape, scale);
  canvas.convertToBlob().then(blob => {
    const link = Object.assign(document.createElement('a'), { href: URL.createObjectURL(blob), download: button('png').value });
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), 60000);
  });
}

// Tells the others where the pointer is, at most three times a second.
let pointedAt, isPointing = false;
async function point(at) {
  pointedAt = at;
  if (isPointing || data.points !== 'yes') return;
  isPointing = true;
  for (let sent; sent !== pointedAt;) {
    sent = pointedAt;
    await Promise.all([post(`${data.address}/cursor?x=${round(sent.x)}&y=${round(sent.y)}`).catch(() => null), sleep(300)]);
  }
  isPointing = false;
}

// --- The view ----------------------------------------------------------------------------------------------------------------------

let painted = []; // the shapes on the back layer
const isLifted = ({ edit }) => erased.has(edit.key) || (gesture?.offset && selection.has(edit.key));

function endGesture(completes) {
  const ended = gesture;
  gesture = undefined;
  if (completes) ended?.end();
  erased.clear();
  update();
}

const pointer = {
  down(at, event) {
    gesture = tools[tool](at, event);
    update();
  },
  move(at, event) {
    gesture?.move(at, event);
    surface.paint();
  },
  up: () => endGesture(true),
  cancel: () => endGesture(false),
};

function pressKey(event) {
  const direction = directionOf(event), command = event.ctrlKey || event.metaKey, key = event.key.toLowerCase();
  if (direction || key === 'enter') keyPoint ??= surface.middle();
  if (direction) {
    const step = (event.shiftKey ? 50 : 10) / view.scale;
    keyPoint = { x: keyPoint.x + direction[0] * step, y: keyPoint.y + direction[1] * step };
    surface.reveal(keyPoint);
    pointer.move(keyPoint);
    point(keyPoint);
  } else if (key === 'enter') {
    if (gesture) pointer.up();
    else if (canEdit() && tool !== 'hand') pointer.down(keyPoint);
    else describe(shapeAt(keyPoint));
  } else if (key === 'escape' && (gesture || selection.size)) {
    selection.clear();
    pointer.cancel();
  } else if (command && (key === 'z' || key === 'y')) button(key === 'y' || event.shiftKey ? 'redo' : 'undo')?.click();
  else if (key === 'delete' || key === 'backspace') button('delete')?.click();
  else if (!command && !event.altKey && toolButtons[key - 1]) toolButtons[key - 1].click();
  else return false;
  return true;
}

const surface = createView({
  minScale: .0002,
  maxScale: 8,
  maxFitScale: .5,
  bounds,
  ...pointer,
  pans: () => tool === 'hand' || !canEdit(),
  click: at => describe(shapeAt(at)),
  key: pressKey,
  hover(at) {
    if (keyPoint) surface.paint();
    keyPoint = undefined;
    point(at);
  },
  // Usually shapes were only added.
  paintBack(context, isEmpty) {
    const wanted = shapes.filter(shape => !isLifted(shape));
    const isSame = (a, b) => a.edit.key === b?.edit.key && a.x === b.x && a.y === b.y;
    const kept = !isEmpty && painted.every((shape, i) => isSame(shape, wanted[i])) ? painted.length : 0;
    const [width, height] = [context.canvas.clientWidth / view.scale, context.canvas.clientHeight / view.scale];
    const visible = [view.x, view.y, view.x + width, view.y + height].map((side, i) => side + (i < 2 ? -200 : 200));
    if (!kept) context.clearRect(view.x - 1, view.y - 1, width + 2, height + 2);
    for (const shape of wanted.slice(kept)) if (overlap(boxOf(shape), visible)) paintShape(context, shape);
    painted = wanted;
  },
  paintFront(context) {
    const [dx, dy] = gesture?.offset ?? [0, 0], unit = 1 / view.scale;
    const moved = selected().map(shape => ({ ...shape, x: shape.x + dx, y: shape.y + dy }));
    if (gesture?.offset) for (const shape of moved) paintShape(context, shape);
    if (gesture?.edit) paintShape(context, { edit: gesture.edit });
    Object.assign(context, { strokeStyle: '#2f6fd0', lineWidth: 1.5 * unit });
    for (const box of moved.map(boxOf).concat(gesture?.frame ? [gesture.frame] : [])) {
      context.strokeRect(box[0] - 3 * unit, box[1] - 3 * unit, box[2] - box[0] + 6 * unit, box[3] - box[1] + 6 * unit);
    }
    const inPixels = (at, paint) => {
      context.save();
      context.transform(unit, 0, 0, unit, at.x, at.y);
      paint();
      context.restore();
    };
    if (keyPoint) inPixels(keyPoint, () => Object.assign(context, { lineWidth: 2 }).stroke(new Path2D('M-8 0H8M0-8V8')));
    for (const cursor of cursors) {
      inPixels(cursor, () => {
        Object.assign(context, { fillStyle: `hsl(${parseInt(cursor.account.slice(-4), 16) % 360} 60% 32%)`, font: '12px sans-serif' });
        context.fill(new Path2D('M0 0L13 8 7 10 4 15z'));
        context.fillRect(10, 13, context.measureText(cursor.name).width + 10, 18);
        Object.assign(context, { fillStyle: '#ffffff' }).fillText(cursor.name, 15, 26);
      });
    }
  },
});

function update() {
  enable('undo', canEdit() && undoable.length);
  enable('redo', canEdit() && redoable.length);
  enable('delete', canEdit() && selected().length);
  enable('picture', canEdit());
  enable('restore', shownEdits !== undefined);
  surface.paint();
}

const shownTime = () => shownEdits ? timeOf(ordered[shownEdits - 1].id) : ordered[0] && timeOf(ordered[0].id) - 1;
const history = createHistory(share => {
  shownEdits = share < 1 && ordered.length ? Math.floor(share * ordered.length) : undefined;
  refresh();
  return shownEdits === undefined ? undefined : shownTime();
});

function moderate(edit) {
  undoable.length = redoable.length = 0;
  history.end();
  save([edit]);
}

onClick({
  ...Object.fromEntries(toolButtons.map(({ dataset }) => [dataset.action, () => choose(dataset.action)])),
  picture: () => part('[type=file]').click(),
  undo: () => takeBack(undoable, redoable),
  redo: () => takeBack(redoable, undoable),
  delete: () => remove(selected().map(shape => shape.edit.key)),
  png: exportPng,
  clear: () => confirm(data.confirm) && moderate({ op: 'clear' }),
  restore: () => moderate({ op: 'restore', at: new Date(shownTime()).toISOString() }),
});
part('[type=file]')?.addEventListener('change', async ({ target }) => {
  if (target.files[0]) await addPicture(target.files[0]);
  target.value = '';
});
textBox?.addEventListener('keydown', event => {
  if (event.key === 'Escape') textBox.value = '';
  if (event.key === 'Escape' || (event.key === 'Enter' && !event.isComposing)) surface.focus();
});

const first = await get('/changes');
add(first.edits);
refresh();
choose(draws ? 'pen' : 'hand');
surface.fit();
follow(first.position, changes => {
  add(changes.edits);
  refresh();
}, {
  cursors(event) {
    cursors = JSON.parse(event.data).filter(cursor => cursor.account !== data.me);
    data.cursors = cursors.map(cursor => cursor.name);
    surface.paint();
  },
});

// What the server hashes, to compare a page with a node.
root.state = () => new TextEncoder().encode(shapes.map(shape => `${shape.edit.key} ${shape.x} ${shape.y}\n`).join(''));
