// A canvas on which everybody places pixels (docs/use/drawings.md).

const {
  root, data, draws, colors, part, button, chosenColor, fill, timeText, showFault, showNote, onClick, enable,
  view, createView, directionOf, createHistory, post, reasonOf, get, follow,
} = await import(document.querySelector('link[href^="/js/drawing.js"]').href);

const width = Number(data.width), height = Number(data.height);
const closeScale = 16; // the size of a pixel after a click, in CSS pixels
const heatColors = ['#1e2427', '#4f8fe8', '#a56be0', '#d94fa0', '#e0484f', '#f4791f', '#fbb337', '#fbe98a', ...Array(8).fill('#ffffff')];

// A picture with one palette index for each pixel.
function createLayer(packed, palette) {
  const image = new ImageData(width, height), rgba = new Uint32Array(image.data.buffer), indexes = new Uint8Array(width * height);
  const values = new Uint32Array(
    Uint8Array.from(palette.flatMap(c => [1, 3, 5].map(i => parseInt(c.substr(i, 2), 16)).concat(255))).buffer);
  const canvas = new OffscreenCanvas(width, height);
  let changed = true;
  function set(pixel, index) {
    rgba[pixel] = values[indexes[pixel] = index];
    changed = true;
  }
  for (let pixel = 0; pixel < indexes.length; pixel++) set(pixel, pixel % 2 ? packed[pixel >> 1] & 15 : packed[pixel >> 1] >> 4);
  return {
    set,
    indexes,
    picture() {
      if (changed) canvas.getContext('2d').putImageData(image, 0, 0);
      changed = false;
      return canvas;
    },
  };
}

const snapshot = (query, palette) => get(`/pixels${query}`, async response => ({
  layer: createLayer(new Uint8Array(await response.arrayBuffer()), palette),
  position: response.headers.get('X-Connect-Position'),
}));

const { layer: live, position } = await snapshot('', colors);
let past, pastTime, heat; // what is shown instead of the current canvas
let protectedAreas = [], chosen, area, corner, readyAt = 0, isPlacing = false;

const isPressed = action => button(action)?.ariaPressed === 'true';
const placeText = button('place')?.textContent;
const isClosed = ({ x, y }) => !button('protect') && protectedAreas.some(a => a[0] <= x && x <= a[2] && a[1] <= y && y <= a[3]);
const clamp = (value, size) => Math.min(size - 1, Math.max(0, Math.floor(value)));
const pixelAt = point => ({ x: clamp(point.x, width), y: clamp(point.y, height) });

const surface = createView({
  minScale: .2,
  maxScale: 64,
  maxFitScale: 64,
  bounds: () => [0, 0, width, height],
  paintBack(context) {
    context.imageSmoothingEnabled = view.scale * devicePixelRatio < 1;
    context.drawImage((heat ?? past ?? live).picture(), 0, 0);
  },
  paintFront(context) {
    const outline = ([left, top, right, bottom], dashes = []) => {
      for (const [color, size] of [['#ffffff', 4], ['#1e2427', 2]]) {
        Object.assign(context, { strokeStyle: color, lineWidth: size / view.scale });
        context.setLineDash(dashes.map(dash => dash / view.scale));
        context.strokeRect(left, top, right - left + 1, bottom - top + 1);
      }
    };
    for (const each of protectedAreas) outline(each, [2, 5]);
    if (area) outline(area, [8, 4]);
    else if (chosen) outline([chosen.x, chosen.y, chosen.x, chosen.y]);
  },
  pans: () => !isPressed('area'),
  down: point => selectArea(corner = pixelAt(point)),
  move: point => selectArea(pixelAt(point)),
  up() { corner = undefined; },
  cancel() { corner = undefined; },
  click(point) {
    if (point.x < 0 || point.y < 0 || point.x >= width || point.y >= height) return;
    if (view.scale < 8) surface.zoom(closeScale / view.scale, point); // single pixels are too small to see
    choose(pixelAt(point));
  },
  key(event) {
    const direction = directionOf(event), step = event.shiftKey ? 10 : 1, from = chosen ?? pixelAt(surface.middle());
    if (direction) {
      choose(pixelAt({ x: from.x + direction[0] * step, y: from.y + direction[1] * step }));
      surface.reveal(chosen);
      if (corner) selectArea(chosen);
    } else if (event.key !== 'Enter') return false;
    else if (!isPressed('area')) button('place')?.click();
    else if (corner) corner = undefined;
    else selectArea(corner = from);
    return true;
  },
});

function selectArea(to) {
  area = [Math.min(corner.x, to.x), Math.min(corner.y, to.y), Math.max(corner.x, to.x), Math.max(corner.y, to.y)];
  update();
}

function update() {
  const seconds = Math.ceil((readyAt - performance.now()) / 1000);
  if (draws) button('place').textContent = seconds > 0 ? fill(data.next, seconds) : placeText;
  enable('place', chosen && seconds <= 0 && !isPlacing && !past && !heat && !area && !isClosed(chosen));
  enable('protect', area);
  enable('unprotect', area);
  enable('restore', area && past);
  surface.paint();
}

let asking;
function choose(pixel) {
  chosen = pixel;
  update();
  clearTimeout(asking);
  if (!past && !heat) showNote(draws && isClosed(pixel) ? data.protected : '');
  part('.about').textContent = `(${pixel.x}, ${pixel.y})`;
  asking = setTimeout(async () => {
    const found = (await get(`/pixel?x=${pixel.x}&y=${pixel.y}`)).pixel;
    if (chosen === pixel) part('.about').textContent += ` ${found ? fill(data.by, found.author, timeText(found.at)) : data.empty}`;
  }, 200);
}

let ticking;
function waitFor(milliseconds) {
  readyAt = performance.now() + milliseconds;
  clearInterval(ticking);
  ticking = setInterval(() => {
    if (performance.now() >= readyAt) clearInterval(ticking);
    update();
  }, 250);
  update();
}

const askForWait = async () => waitFor((await get('/pixel')).waitMilliseconds);

// The pixel appears when the stream brings it, so the page shows only what was saved.
async function place() {
  const pixel = chosen;
  isPlacing = true;
  showFault();
  update();
  surface.focus();
  const response = await post(`${data.address}/pixels`, { ...pixel, color: chosenColor() }).catch(() => null);
  if (response?.ok) waitFor((await response.json()).waitMilliseconds);
  else {
    showFault(response?.status < 500 ? await reasonOf(response) : data.offline);
    await askForWait(); // it may have been saved
  }
  isPlacing = false;
  choose({ ...chosen });
}

async function moderate(op) {
  const edit = { op, points: area, at: op === 'restore' ? new Date(pastTime).toISOString() : undefined };
  const response = await post(`${data.address}/edits`, { edits: [edit] }).catch(() => null);
  showFault(response?.ok ? '' : await reasonOf(response));
  if (!response?.ok) return;
  await history.end();
  showNote(data.saved);
}

// The history runs from the first pixel to the moment at which the slider left its end.
let span;
const history = createHistory(async share => {
  if (share === 1) span = past = pastTime = undefined;
  else {
    span ??= await get('/state').then(state => [Date.parse(state.began ?? new Date()) - 1, Date.now()]);
    pastTime = Math.round(span[0] + share * (span[1] - span[0]));
    past = (await snapshot(`?at=${new Date(pastTime).toISOString()}`, colors)).layer;
    heat = undefined;
    button('heat').ariaPressed = 'false';
  }
  update();
  return pastTime;
});

// A link names a pixel and optionally the zoom: #pixel=120,45,16.
async function copyLink() {
  const { x, y } = chosen && isInView(chosen) ? chosen : pixelAt(surface.middle());
  const hash = `#pixel=${x},${y},${Number(view.scale.toFixed(2))}`, texts = button('link').dataset;
  try {
    await navigator.clipboard.writeText(location.origin + data.address.replace(/\/drawing$/, '') + hash);
    showNote(texts.copied);
  } catch { // without HTTPS there is no clipboard
    window.history.replaceState(null, '', hash);
    showNote(texts.uncopied);
  }
}

function isInView({ x, y }) {
  const middle = surface.middle();
  return x + 1 > view.x && x < 2 * middle.x - view.x && y + 1 > view.y && y < 2 * middle.y - view.y;
}

function openLink() {
  const numbers = /^#pixel=(.*)/.exec(location.hash)?.[1].split(/,|%2C/i).map(text => parseFloat(text));
  const [x, y, scale] = numbers ?? [];
  if (!Number.isFinite(x) || !Number.isFinite(y)) return;
  const pixel = pixelAt({ x, y });
  surface.zoom((scale > 0 ? scale : Math.max(closeScale, view.scale)) / view.scale);
  surface.center({ x: pixel.x + .5, y: pixel.y + .5 });
  choose(pixel);
  part('.surface').scrollIntoView({ block: 'nearest' });
}

const toggle = action => (button(action).ariaPressed = `${!isPressed(action)}`) === 'true';
onClick({
  place,
  link: copyLink,
  protect: () => moderate('protect'),
  unprotect: () => moderate('unprotect'),
  restore: () => moderate('restore'),
  area() {
    if (!toggle('area')) area = undefined;
    update();
  },
  async heat() {
    const layer = toggle('heat') && (await snapshot('?heat=true', heatColors)).layer;
    heat = layer && isPressed('heat') ? layer : undefined;
    showNote(heat && data.legend);
    update();
  },
});

surface.fit();
openLink();
addEventListener('hashchange', openLink);
if (draws) askForWait();
follow(position, changes => {
  const bytes = atob(changes.pixels);
  for (let i = 0; i < bytes.length; i += 3) {
    const value = bytes.charCodeAt(i) << 16 | bytes.charCodeAt(i + 1) << 8 | bytes.charCodeAt(i + 2);
    live.set(value >> 4, value & 15);
  }
  protectedAreas = changes.protected;
  if (changes.dropped.includes(data.me)) {
    showFault(data.dropped);
    askForWait();
  }
  surface.paint();
});

// What the server hashes, to compare a page with a node.
root.state = () => Uint8Array.from({ length: Math.ceil(width * height / 2) }, (_, i) => live.indexes[2 * i] << 4 | live.indexes[2 * i + 1]);
