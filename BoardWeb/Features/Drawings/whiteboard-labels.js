// Breaks the label of a shape into lines, by the rules of ShapeLabel.cs. Pure.

/** @typedef {{ lines: string[], size: number, x: number, y: number, width: number, height: number }} Label `x` and `y` are its center. */

export const lineHeight = 1.25;
const sizeOnLines = 30;
const sizes = [42, 36, 30, 24, 20, 16, 12];

/** @type {(text: string) => number} */
const widthOf = text => text.split('').reduce((sum, unit) => sum + (unit >= '\u2E80' && unit < '\uD800' ? 100 : 62), 0);
/** @type {(text: string) => string} */
const trimmed = text => text.replace(/ +$/, '');

/** @type {(text: string, width: number) => string[]} */
function wrap(text, width) {
  const lines = [''];
  let used = 0;
  for (const word of text.match(/([^ \u2E80-\u9FFF]+|[\u2E80-\u9FFF]) */g) ?? []) {
    if (used > 0 && used + widthOf(trimmed(word)) > width) {
      lines.push('');
      used = 0;
    }
    lines[lines.length - 1] += word;
    used += widthOf(word);
  }
  return lines.map(trimmed);
}

/**
 * @param {import('./whiteboard-shapes.js').Figure} figure A rectangle, an ellipse, a line or an arrow.
 * @returns {Label}
 */
export function layOut({ op, label = '', points: [left, top, right, bottom] }) {
  /** @type {(lines: string[], size: number) => Label} */
  const labelOf = (lines, size) => ({
    lines,
    size,
    x: (left + right) / 2,
    y: (top + bottom) / 2,
    width: Math.max(...lines.map(widthOf)) * size / 100,
    height: lines.length * size * lineHeight,
  });
  let result = labelOf(label.split('\n'), sizeOnLines);
  if (op === 'line' || op === 'arrow') return result;
  const percent = op === 'ellipse' ? 75 : 90;
  const width = Math.abs(right - left) * percent / 100, height = Math.abs(bottom - top) * percent / 100;
  for (const size of sizes) {
    result = labelOf(label.split('\n').flatMap(line => wrap(line, width * 100 / size)), size);
    if (result.width <= width && result.height <= height) break;
  }
  return result;
}
