// The keys of rich text. compose.js has those that also work in plain Markdown.

import { baseKeymap, chainCommands, newlineInCode } from 'prosemirror-commands';
import { redo, undo } from 'prosemirror-history';
import { keymap } from 'prosemirror-keymap';
import { liftListItem, sinkListItem, splitListItem } from 'prosemirror-schema-list';
import { Plugin, Selection } from 'prosemirror-state';
import { schema } from './markdown/index.js';
import { commandOf, enclosing } from './rich-formats.js';
import { alongColumn, emptyCells, nextCell, nextRow } from './rich-tables.js';

/** @import { Command, Transaction } from 'prosemirror-state' */

const { paragraph, heading, bullet_list, ordered_list, list_item, hard_break } = schema.nodes;

/** @type {(tr: Transaction, pos: number) => Transaction} Goes on in an empty paragraph at this position. */
function goOnAt(tr, pos) {
  if (!tr.doc.nodeAt(pos)?.eq(paragraph.create())) tr.insert(pos, paragraph.create());
  return tr.setSelection(Selection.near(tr.doc.resolve(pos))).scrollIntoView();
}

/** @type {Command} Two empty lines at the end of code lead out of it. */
function leaveCode({ selection: { $from, empty }, tr }, dispatch) {
  if (!empty || !$from.parent.type.spec.code || $from.nodeAfter || !$from.parent.textContent.endsWith('\n\n')) return false;
  dispatch?.(goOnAt(tr.delete($from.pos - 2, $from.pos), $from.after() - 2));
  return true;
}

/** @type {Command} The item after a task is an open task. */
function nextItem(state, dispatch) {
  const attrs = enclosing(state, list_item)?.node.attrs;
  return splitListItem(list_item, { ...attrs, checked: attrs?.checked === null ? null : false })(state, dispatch);
}

/** @type {Command} */
function breakLine({ selection, tr }, dispatch) {
  if (!selection.$from.parent.type.contentMatch.matchType(hard_break)) return false;
  dispatch?.(tr.replaceSelectionWith(hard_break.create()).scrollIntoView());
  return true;
}

/** @type {(command: Command) => Command} Elsewhere in a line, Tab leaves the editor. */
const atStart = command => (state, dispatch) => state.selection.$from.parentOffset === 0 && command(state, dispatch);

/** @type {Command} Backspace has nothing to join at the start of the text, so it removes the format there. */
const unformat = (state, dispatch) => state.selection.to === 1 && commandOf('Paragraph', '')(state, dispatch);

const enter = chainCommands(leaveCode, newlineInCode, nextRow, nextItem, baseKeymap.Enter);

export const keys = [
  keymap({
    Enter: enter,
    'Shift-Enter': chainCommands(breakLine, enter),
    Backspace: chainCommands(emptyCells, baseKeymap.Backspace, unformat),
    Delete: emptyCells,
    ArrowUp: alongColumn('up'),
    ArrowDown: alongColumn('down'),
    Tab: chainCommands(nextCell(1), atStart(sinkListItem(list_item))),
    'Shift-Tab': chainCommands(nextCell(-1), atStart(liftListItem(list_item))),
    'Mod-z': undo,
    'Mod-y': redo,
    'Shift-Mod-z': redo,
    'Mod-u': () => true, // posts have no underlining
  }),
  keymap(baseKeymap),
];

/** There is always a place to write below a table, a quote or code. */
export const lastParagraph = new Plugin({
  appendTransaction(changes, _, { doc, tr, storedMarks }) {
    if ([paragraph, heading, bullet_list, ordered_list].some(type => doc.lastChild?.type === type)) return null;
    tr.insert(doc.content.size, paragraph.create()).setStoredMarks(storedMarks);
    return changes.some(change => change.docChanged) ? tr : tr.setMeta('addToHistory', false);
  },
});
