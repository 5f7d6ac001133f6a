// The places of files in rich text while they are uploaded. They are no part of the document, so no draft or post can contain one.

import { Plugin, Selection } from 'prosemirror-state';
import { Decoration, DecorationSet } from 'prosemirror-view';
import { make } from './elements.js';
import { isTile } from './files.js';
import { parse, schema } from './markdown/index.js';

/** @import { EditorView } from 'prosemirror-view' */
/** @typedef {{ element: HTMLElement, pos: number }} Waiting */

const { paragraph, image } = schema.nodes;

/** @type {Plugin<Waiting[]>} */
export const places = new Plugin({
  state: {
    init: () => /** @type {Waiting[]} */ ([]),
    apply(tr, all) {
      const { add = [], done } = tr.getMeta(places) ?? {};
      // Typed words go behind a waiting file, and an earlier file before it.
      const others = all.filter(place => place.element !== done);
      return [...others.map(place => ({ ...place, pos: tr.mapping.map(place.pos, done ? 1 : -1) })), ...add];
    },
  },
  props: {
    decorations: state => DecorationSet.create(state.doc, (places.getState(state) ?? []).map(({ pos, element }, i, all) =>
      Decoration.widget(pos, element, { key: element.dataset.key, side: i - all.length, marks: [], stopEvent: () => true }))),
  },
});

/** Photos are decoded one at a time, because each takes much memory. */
let drawn = Promise.resolve();
let count = 0;

/** @param {File} file */
function elementOf(file) {
  const element = make('span', { className: 'uploading' });
  element.dataset.key = `file-${count++}`;
  if (!file.type.startsWith('image/') && !/\.(png|jpe?g)$/i.test(file.name)) return element;
  element.classList.add('tile');
  // The security policy of pages allows no address for a local picture.
  drawn = drawn.then(() => createImageBitmap(file, { resizeWidth: 336 })).then(picture => {
    const canvas = make('canvas', { width: picture.width, height: picture.height });
    canvas.getContext('2d')?.drawImage(picture, 0, 0);
    picture.close();
    element.prepend(canvas);
  }, () => {});
  return element;
}

/** @type {(view: EditorView, element: HTMLElement, markdown: string) => void} */
function finish(view, element, markdown) {
  const { tr, doc, selection } = view.state;
  const waiting = places.getState(view.state) ?? [];
  const $at = doc.resolve(waiting.find(place => place.element === element)?.pos ?? doc.content.size);
  const block = parse(markdown).child(0);
  const isAlone = waiting.filter(place => place.pos === $at.pos).length === 1 && selection.from !== $at.pos;
  if (!markdown) {
    if (isAlone && $at.depth === 1 && !$at.parent.content.size) tr.delete($at.before(), $at.after());
  } else if (!$at.parent.type.contentMatch.matchType(image)) tr.insert($at.depth ? $at.after(1) : $at.pos, block);
  else {
    const needsSpace = block.firstChild?.isText && /\S$/.test($at.nodeBefore?.text ?? '');
    tr.insert($at.pos, needsSpace ? block.content.addToStart(schema.text(' ')) : block.content);
  }
  view.dispatch(tr.setStoredMarks(view.state.storedMarks).setMeta(places, { done: element }));
}

/**
 * Gives each attached file a paragraph, and pictures and videos one together. Inside a line, a list or a table, they stay at the caret.
 * @param {EditorView} view
 * @param {File[]} files
 * @param {boolean} isAttached
 * @param {(number | undefined)[]} [positions]
 * @returns {import('./main.js').Place[]}
 */
export function reserve(view, files, isAttached, positions = []) {
  const { tr, selection: { $to } } = view.state;
  const add = files.map((file, i) => ({ element: elementOf(file), pos: positions[i] ?? $to.pos }));
  if (isAttached && $to.depth === 1 && !$to.nodeAfter) {
    const tiles = add.filter((_, i) => isTile(files[i].name));
    const groups = [tiles, ...add.filter(place => !tiles.includes(place)).map(place => [place])].filter(group => group.length);
    const isEmpty = $to.parent.type === paragraph && !$to.parent.content.size;
    let pos = isEmpty ? $to.pos : $to.pos + 2;
    tr.insert($to.after(), Array.from({ length: groups.length + (isEmpty ? 0 : 1) }, () => paragraph.create()));
    for (const group of groups) {
      for (const place of group) place.pos = pos;
      pos += 2;
    }
    tr.setSelection(Selection.near(tr.doc.resolve(pos)));
  }
  view.dispatch(tr.setMeta(places, { add }).scrollIntoView());
  return add.map(({ element }) => ({ element, finish: markdown => finish(view, element, markdown) }));
}
