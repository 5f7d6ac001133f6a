// Lets an author who is typing in the plain field go on in rich text.

import { AllSelection, Selection, TextSelection } from 'prosemirror-state';
import { schema } from './markdown/index.js';
import { commandOf } from './rich-formats.js';

/** @import { EditorView } from 'prosemirror-view' */

/** A letter that Markdown leaves alone, and that hardly a text has. */
const marker = '\ua66e';

/**
 * Types the text again, so that the result does not depend on how long the editor took to load.
 * @param {EditorView} view It is empty.
 * @param {string} typed
 * @param {import('./main.js').Step[]} steps Those that are repeated here lose their tool.
 */
export function replay(view, typed, steps) {
  let at = 0;
  for (const sign of typed) {
    for (const step of steps) {
      if (step.at > at || !step.tool || !['Bold', 'Italic', 'List'].includes(step.tool)) continue;
      commandOf(step.tool, '')(view.state, view.dispatch);
      step.tool = undefined;
    }
    const { from, to } = view.state.selection;
    const plainly = () => view.state.tr.insertText(sign);
    if (sign === '\n') view.someProp('handleKeyDown', handle => handle(view, new KeyboardEvent('keydown', { key: 'Enter' })));
    else if (!view.someProp('handleTextInput', handle => handle(view, from, to, sign, plainly))) view.dispatch(plainly());
    at += sign.length;
  }
}

/**
 * Selects what was selected in the Markdown. If that has no place in the view, the caret stays where it is.
 * @param {EditorView} view
 * @param {string} text
 * @param {number} start
 * @param {number} end
 * @param {(markdown: string) => import('prosemirror-model').Node} parse
 */
export function takeCaret(view, text, start, end, parse) {
  const { tr, doc } = view.state;
  /** @param {number} offset */
  const find = offset => {
    let found = -1;
    parse(text.slice(0, offset) + marker + text.slice(offset)).descendants((node, pos) => {
      if (node.text?.includes(marker)) found = Math.min(pos + node.text.indexOf(marker), doc.content.size);
    });
    return found;
  };
  const [from, to] = start === text.length ? [-1, -1] : [find(start), find(end)];
  if (end - start === text.length) tr.setSelection(new AllSelection(doc));
  else if (from >= 0 && to >= 0) tr.setSelection(TextSelection.between(doc.resolve(from), doc.resolve(to)));
  else if (start === text.length) {
    if (text.endsWith('\n') && doc.lastChild?.content.size) tr.insert(doc.content.size, schema.nodes.paragraph.create());
    tr.setSelection(Selection.atEnd(tr.doc));
  }
  // Markdown drops the space at the end of a line, which the next word needs.
  if (start === end && text[start - 1] === ' ' && /^(\n|$)/.test(text.slice(start))) {
    if (from > 0) tr.setSelection(Selection.near(doc.resolve(from - 1), -1));
    if (/\S$/.test(tr.selection.$from.nodeBefore?.text ?? '')) tr.insertText(' ');
  }
  // The field keeps its bytes until the author changes something.
  view.updateState(view.state.apply(tr));
}
