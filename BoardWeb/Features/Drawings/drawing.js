// What whiteboards and canvases share: the view with zoom and pan, the pointer, the history slider, and the connection
// (docs/use/drawings.md).

const { openStream, request } = await import(document.querySelector('script[src^="/js/board.js"]').src);

export const root = /** @type {HTMLElement} */ (document.getElementById('drawing'));
export const data = /** @type {Record<string, string>} */ (root.dataset);
export const draws = data.draws === 'yes';
export const colors = data.colors.split(' ');
/** @type {(selector: string) => any} */
export const part = selector => root.querySelector(selector);
export const button = action => part(`[data-action=${action}]`);
export const chosenColor = () => Number(part('[name=color]:checked').value);
export const sleep = milliseconds => new Promise(done => setTimeout(done, milliseconds));
export const fill = (text, ...values) => text.replace(/\{(\d)\}/g, (_, index) => values[index]);
export const timeText = time => new Date(time).toLocaleString(document.documentElement.lang, { dateStyle: 'medium', timeStyle: 'medium' });
export const showFault = (text = '') => { part('.fault').textContent = text; };
export const showNote = (text = '') => { part('.note').textContent = text; };
export const onClick = actions => Object.entries(actions).forEach(([name, act]) => button(name)?.addEventListener('click', act));
export const enable = (action, on) => { if (button(action)) button(action).disabled = !on; };

root.querySelectorAll('[name=color]').forEach(input => { input.style.background = colors[input.value]; });

// --- The view ----------------------------------------------------------------------------------------------------------------

const [back, front] = root.querySelectorAll('canvas');

// The drawing's point (x, y) is at the top left corner, and one of its units has `scale` CSS pixels.
export const view = { x: 0, y: 0, scale: 1 };

// Shows a drawing, and passes the pointer and the keyboard to it. All points are in its units. `of` has:
//   paintBack(context, moved), paintFront(context): the drawing, and what is on top of it; `moved` says that the context is empty
//   bounds(): left, top, right and bottom of everything; minScale, maxScale, maxFitScale
//   pans(): whether dragging moves the view; down, move and up(point, event), and click(point) if the view did not move
//   cancel(wasMeant): the pointer is gone without up(); `wasMeant` is false for a palm, and for the first of two fingers
//   hover(point); key(event): returns true if it has used the key
export function createView(of) {
  let moved = true, frame = 0;
  const size = () => [front.clientWidth, front.clientHeight];
  const pointOf = event => {
    const box = front.getBoundingClientRect();
    return { x: view.x + (event.clientX - box.left) / view.scale, y: view.y + (event.clientY - box.top) / view.scale };
  };

  function context(canvas, clears) {
    const [width, height] = size().map(side => Math.round(side * devicePixelRatio));
    if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height });
    const result = canvas.getContext('2d'), scale = view.scale * devicePixelRatio;
    if (clears) result.reset();
    result.setTransform(scale, 0, 0, scale, -view.x * scale, -view.y * scale);
    return result;
  }

  function paint(all = false) {
    moved ||= all;
    frame ||= requestAnimationFrame(() => {
      frame = 0;
      of.paintBack(context(back, moved), moved);
      of.paintFront(context(front, true));
      moved = false;
    });
  }

  function pan(dx, dy) {
    view.x += dx;
    view.y += dy;
    paint(true);
  }

  const middle = () => ({ x: view.x + size()[0] / 2 / view.scale, y: view.y + size()[1] / 2 / view.scale });

  function zoom(factor, fixed = middle()) {
    const scale = Math.min(of.maxScale, Math.max(of.minScale, view.scale * factor)), share = 1 - view.scale / scale;
    view.scale = scale;
    pan((fixed.x - view.x) * share, (fixed.y - view.y) * share);
  }

  const center = point => pan(point.x - middle().x, point.y - middle().y);

  function fit() {
    const buttons = 40; // pixels that stay free at the bottom
    const [left, top, right, bottom] = of.bounds(), width = size()[0], height = size()[1] - buttons;
    view.scale = Math.max(of.minScale, Math.min(of.maxFitScale, .96 * width / (right - left), .96 * height / (bottom - top)));
    center({ x: (left + right) / 2, y: (top + bottom + buttons / view.scale) / 2 });
  }

  // Moves the view until a point is inside it.
  function reveal({ x, y }) {
    const [width, height] = size().map(side => side / view.scale), margin = 20 / view.scale;
    const outside = (at, from, length) => Math.min(0, at - from - margin) + Math.max(0, at - from - length + margin);
    pan(outside(x, view.x, width), outside(y, view.y, height));
  }

  // One pointer draws or pans. Two fingers pan and zoom. All other pointers are ignored, because they are usually a palm.
  const pointers = new Map();
  const shortDrag = 24; // pixels that the first of two fingers can move before the second one lands
  const penNear = 500; // milliseconds after an event of a pen in which a touch is a palm
  let mode, dragged, penAt = -Infinity;
  const isPalm = event => event.pointerType === 'touch' && event.timeStamp - penAt < penNear;
  const distance = (a, b) => Math.hypot(a.clientX - b.clientX, a.clientY - b.clientY) || 1;
  front.addEventListener('pointerdown', event => {
    if (event.button > 1) return;
    event.preventDefault();
    if (event.pointerType === 'pen') penAt = event.timeStamp;
    const [first] = pointers.values(), isTouched = first?.pointerType === 'touch';
    const pinches = isTouched && event.pointerType === 'touch' && pointers.size === 1 && (mode === 'pan' || dragged < shortDrag);
    if (isPalm(event) || (first && !pinches && !(isTouched && event.pointerType === 'pen'))) return;
    front.focus({ preventScroll: true, focusVisible: false });
    front.setPointerCapture(event.pointerId);
    if (mode === 'draw') of.cancel(false);
    if (!pinches) pointers.clear();
    pointers.set(event.pointerId, event);
    dragged = pinches || event.button === 1 ? Infinity : 0;
    mode = dragged || of.pans() ? 'pan' : 'draw';
    if (mode === 'draw') of.down(pointOf(event), event);
  });
  front.addEventListener('pointermove', event => {
    const before = pointers.get(event.pointerId);
    if (event.pointerType === 'pen') penAt = event.timeStamp;
    if (before || !(pointers.size || isPalm(event))) of.hover?.(pointOf(event));
    if (!before) return;
    pointers.set(event.pointerId, event);
    dragged += distance(before, event);
    if (mode === 'draw') {
      const all = event.getCoalescedEvents?.();
      for (const each of all?.length ? all : [event]) of.move(pointOf(each), each);
      return;
    }
    const other = [...pointers.values()].find(each => each !== event), share = view.scale * pointers.size;
    pan((before.clientX - event.clientX) / share, (before.clientY - event.clientY) / share);
    if (!other) return;
    const between = { clientX: (event.clientX + other.clientX) / 2, clientY: (event.clientY + other.clientY) / 2 };
    zoom(distance(event, other) / distance(before, other), pointOf(between));
  });
  for (const name of ['pointerup', 'pointercancel', 'lostpointercapture']) {
    front.addEventListener(name, event => {
      if (!pointers.delete(event.pointerId) || pointers.size) return;
      if (event.pointerType === 'pen') penAt = event.timeStamp;
      const ended = mode;
      mode = undefined;
      // Browsers also cancel a touch that they recognize as a palm.
      if (name !== 'pointerup') ended === 'draw' && of.cancel(event.pointerType !== 'touch' || dragged >= shortDrag);
      else if (ended === 'draw') of.up(pointOf(event), event);
      else if (dragged < 6) of.click(pointOf(event));
    });
  }
  // Otherwise Chrome takes a quick stroke for scrolling, and ignores the next tap.
  front.addEventListener('touchmove', event => event.cancelable && event.preventDefault(), { passive: false });
  // The wheel scrolls the page until somebody uses the drawing.
  front.addEventListener('wheel', event => {
    if (!event.ctrlKey && document.activeElement !== front) return;
    event.preventDefault();
    zoom(2 ** (-Math.max(-100, Math.min(100, event.deltaY * (event.deltaMode ? 30 : 1))) / 200), pointOf(event));
  }, { passive: false });

  const zooms = { '+': () => zoom(1.5), '=': () => zoom(1.5), '-': () => zoom(1 / 1.5), 0: fit };
  root.addEventListener('keydown', event => {
    // Enter and the arrow keys belong to the control that has the focus.
    if (event.target !== front && (event.target.matches('[name=text], [readonly]') || /^(Enter| |Arrow.*)$/.test(event.key))) return;
    const act = event.ctrlKey || event.metaKey || event.altKey ? null : zooms[event.key];
    if (act) act();
    else if (!of.key(event)) return;
    event.preventDefault();
    event.stopPropagation();
  });
  onClick({
    in: zooms['+'],
    out: zooms['-'],
    fit,
    full: () => document.fullscreenElement ? document.exitFullscreen() : root.requestFullscreen?.(),
  });
  new ResizeObserver(() => paint(true)).observe(front);
  return { paint, fit, zoom, center, reveal, middle, focus: () => front.focus({ preventScroll: true }) };
}

// The direction of an arrow key as [x, y], or undefined.
export const directionOf = event => ({ ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] })[event.key];

// --- History -------------------------------------------------------------------------------------------------------------------

// show(share) displays the drawing after that share of its history, or the current one for 1. It returns the time that it displays.
export function createHistory(show) {
  const slider = part('[name=history]'), play = button('play');
  let busy = false;
  const isPlaying = () => play.ariaPressed === 'true';

  // One state at a time. The slider can move on meanwhile.
  async function update() {
    if (busy) return;
    busy = true;
    for (let shown; shown !== slider.value;) {
      shown = slider.value;
      const time = await show(shown / slider.max);
      slider.ariaValueText = part('.moment').textContent = time ? timeText(time) : data.now;
      showNote(time && draws ? data.past : '');
    }
    busy = false;
  }

  slider.addEventListener('input', () => {
    play.ariaPressed = 'false';
    update();
  });
  play.ariaPressed = 'false';
  play.addEventListener('click', async () => {
    play.ariaPressed = `${!isPlaying()}`;
    if (isPlaying() && slider.value === slider.max) slider.value = 0;
    while (isPlaying() && slider.value !== slider.max) {
      slider.stepUp(10);
      await Promise.all([update(), sleep(80)]);
    }
    play.ariaPressed = 'false';
  });
  return {
    end() {
      slider.value = slider.max;
      return update();
    },
  };
}

// --- The connection --------------------------------------------------------------------------------------------------------------

export async function post(path, body) {
  const headers = { 'Content-Type': 'application/json', RequestVerificationToken: part('[name=__RequestVerificationToken]').value };
  if (!(body instanceof Blob)) return request(`/write${path}`, { method: 'POST', headers, body: JSON.stringify(body), deadline: 10000 });
  const { postFile } = await import(`${document.querySelector('link[href^="/js/request.js"]')?.getAttribute('href')}`);
  const { status, response } = await postFile(`/write${path}`, body, { headers });
  return status ? new Response(response, { status }) : Response.error();
}

export const reasonOf = async response => (await response?.json().catch(() => null))?.detail ?? data.failed;

// Asks until a node answers. A node that has not received a new topic yet answers 404.
export async function get(path, read = response => response.json()) {
  for (let wait = 250; ; wait = Math.min(2 * wait, 8000)) {
    try {
      const response = await request(data.address + path, { attempts: 1, deadline: 60000 });
      if (response.ok) return await read(response);
    } catch { /* no connection */ }
    showFault(data.offline);
    await sleep(wait + Math.random() * wait);
    if (part('.fault').textContent === data.offline) showFault();
  }
}

// Calls apply(changes) for everything after a position. Each event says where it begins, so a gap cannot go unnoticed.
export function follow(position, apply, handlers = {}) {
  const after = () => `?after=${encodeURIComponent(position)}`;
  let close;

  function accept(changes) {
    position = changes.position;
    apply(changes);
  }

  async function catchUp() {
    close();
    accept(await get(`/changes${after()}`));
    listen();
  }

  function listen() {
    close = openStream(() => `${data.address}/live${after()}`, {
      changes(event) {
        const changes = JSON.parse(event.data);
        if (changes.from === position) accept(changes);
        else catchUp();
      },
      behind: catchUp,
      reload(event) {
        close();
        if (event.data === 'replaced') location.reload();
        showFault(data.reload);
      },
      ...handlers,
    }, connected => {
      data.connected = connected ? 'yes' : 'no';
      if (!connected) showFault(data.offline);
      else if (part('.fault').textContent === data.offline) showFault();
    });
  }

  listen();
}
