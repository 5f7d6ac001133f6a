// The cursors of the people on a whiteboard, and the strokes that they are drawing. Neither is stored.

// The addresses in the page contain the version.
const load = (/** @type {string} */ name) =>
  import(/** @type {HTMLLinkElement} */ (document.querySelector(`link[href^="/js/${name}.js"]`)).href);
/** @type {typeof import('./drawing.js')} */
const { data, view, sleep, post } = await load('drawing');
/** @type {typeof import('./whiteboard-paint.js')} */
const { paintShape } = await load('whiteboard-paint');
/** @type {typeof import('./whiteboard-store.js')} */
const { board, round } = await load('whiteboard-store');

/**
 * @typedef {import('./whiteboard-shapes.js').Figure} Figure
 * @typedef {import('./whiteboard-shapes.js').Point} Point
 */

// Milliseconds: between two reports, until one is repeated because the server would forget it, and for a saved stroke to arrive.
const pause = 250, repeatAfter = 2000, handOver = 1500;
// They fit into Cursor.MaxStrokeLength.
const maxPoints = 120;

/** @type {{ at: Point, stroke?: Figure }} Replaced by each change. */
let own = { at: { x: 0, y: 0 } };
let isReporting = false;
/** @type {(Point & { account: string, name: string, stroke?: Figure })[]} */
let cursors = [];

/** @param {Figure} stroke */
function thinned({ op, key, color, width, points }) {
  const count = points.length / 3;
  if (op !== 'pen' || count <= maxPoints) return { op, key, color, width, points: points.map(round) };
  const kept = Array.from({ length: maxPoints }, (_, i) => 3 * Math.round(i * (count - 1) / (maxPoints - 1)));
  return { op, key, color, width, points: kept.flatMap(i => points.slice(i, i + 3)) };
}

/** @param {Partial<typeof own>} news */
async function report(news) {
  own = { ...own, ...news };
  if (isReporting || data.points !== 'yes') return;
  isReporting = true;
  for (let sent, silence = 0; sent !== own || own.stroke; silence += pause) {
    const waiting = sleep(pause);
    if (sent !== own || silence >= repeatAfter) {
      [sent, silence] = [own, 0];
      const { at, stroke } = own;
      await post(`${data.address}/cursor?x=${round(at.x)}&y=${round(at.y)}`, stroke && thinned(stroke)).catch(() => null);
    }
    await waiting;
  }
  isReporting = false;
}

/** @param {Point} at */
export const point = at => report({ at });

/** @param {Figure} stroke */
export const showStroke = stroke => report({ stroke });

/** @param {boolean} isSaved Then others keep it for a moment, so that it does not flicker. */
export function endStroke(isSaved) {
  const { stroke } = own;
  if (stroke) setTimeout(() => own.stroke === stroke && report({ stroke: undefined }), isSaved ? handOver : 0);
}

/** @param {string} json The event of the server. */
export function receiveCursors(json) {
  cursors = /** @type {typeof cursors} */ (JSON.parse(json)).filter(cursor => cursor.account !== data.me);
  data.cursors = `${cursors.map(cursor => cursor.name)}`;
}

/**
 * Paints with pixels as the unit, and the point as the origin.
 * @type {(context: CanvasRenderingContext2D, at: Point, paint: () => void) => void}
 */
export function inPixels(context, at, paint) {
  context.save();
  context.transform(1 / view.scale, 0, 0, 1 / view.scale, at.x, at.y);
  paint();
  context.restore();
}

/** @param {CanvasRenderingContext2D} context */
export function paintCursors(context) {
  for (const { stroke } of cursors) if (stroke && !board.states.has(stroke.key)) paintShape(context, { edit: stroke, x: 0, y: 0 });
  for (const cursor of cursors) {
    inPixels(context, cursor, () => {
      Object.assign(context, { fillStyle: `hsl(${parseInt(cursor.account.slice(-4), 16) % 360} 60% 32%)`, font: '12px sans-serif' });
      context.fill(new Path2D('M0 0L13 8 7 10 4 15z'));
      context.fillRect(10, 13, context.measureText(cursor.name).width + 10, 18);
      Object.assign(context, { fillStyle: '#ffffff' }).fillText(cursor.name, 15, 26);
    });
  }
}
