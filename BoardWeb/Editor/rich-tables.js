// Rows and columns. Markdown has no joined cells, so a table is a plain grid.

import { Plugin, Selection } from 'prosemirror-state';
import { schema } from './markdown/index.js';

/** @import { Node } from 'prosemirror-model' */
/** @import { Command, EditorState, Transaction } from 'prosemirror-state' */
/** @typedef {{ table: Node, start: number, end: number, x: number, y: number }} Cell The positions are those around its table. */

const { paragraph, table, table_row, table_cell } = schema.nodes;

/** @param {number} length */
const cells = length => Array.from({ length }, () => table_cell.create());

/** markdown/typing.js makes its first row the head. */
export const newTable = () => table.create(null, [table_row.create(null, cells(2)), table_row.create(null, cells(2))]);

/** @type {(state: EditorState) => Cell | null} */
const cellOf = ({ selection: { $from } }) => ($from.depth > 2 && $from.node(-2).type === table
  ? { table: $from.node(-2), start: $from.before(-2), end: $from.after(-2), x: $from.index(-1), y: $from.index(-2) }
  : null);

/** @type {(tr: Transaction, cell: Cell, y: number, x?: number) => number} The position before a row, or before a cell of it. */
function before({ doc }, { start }, y, x) {
  const row = doc.resolve(start + 1).posAtIndex(y);
  return x === undefined ? row : doc.resolve(row + 1).posAtIndex(x);
}

/** @type {(tr: Transaction, cell: Cell, y: number, x: number) => Transaction} */
const goTo = (tr, cell, y, x) => tr.setSelection(Selection.near(tr.doc.resolve(before(tr, cell, y, x + 1) - 1)));

/** @type {(change: (tr: Transaction, cell: Cell) => Transaction | null) => Command} */
const inTable = change => (state, dispatch) => {
  const cell = cellOf(state);
  const tr = cell && change(state.tr, cell);
  if (tr) dispatch?.(tr.scrollIntoView());
  return tr !== null;
};

/** @type {(tr: Transaction, cell: Cell) => Transaction} */
const addRow = (tr, cell) =>
  goTo(tr.insert(before(tr, cell, cell.y + 1), table_row.create(null, cells(cell.table.child(0).childCount))), cell, cell.y + 1, 0);

/** @type {(tr: Transaction, cell: Cell) => Transaction} */
const deleteRow = (tr, cell) => tr.delete(before(tr, cell, cell.y), before(tr, cell, cell.y + 1));

/** @type {(tr: Transaction, cell: Cell) => Transaction} */
const deleteTable = (tr, { start, end }) => tr.delete(start, end);

export const tableTools = {
  AddRow: inTable(addRow),
  AddColumn: inTable((tr, cell) => {
    for (const y of cell.table.children.keys()) tr.insert(before(tr, cell, y, cell.x + 1), cells(1));
    return goTo(tr, cell, cell.y, cell.x + 1);
  }),
  DeleteRow: inTable((tr, cell) => (cell.table.childCount > 1 ? deleteRow : deleteTable)(tr, cell)),
  DeleteColumn: inTable((tr, cell) => {
    if (cell.table.child(0).childCount === 1) return deleteTable(tr, cell);
    for (const y of cell.table.children.keys()) tr.delete(before(tr, cell, y, cell.x), before(tr, cell, y, cell.x + 1));
    return goTo(tr, cell, cell.y, Math.max(0, cell.x - 1));
  }),
  DeleteTable: inTable(deleteTable),
};

/** @param {1 | -1} by */
export const nextCell = by => inTable((tr, cell) => {
  const width = cell.table.child(0).childCount;
  const next = cell.y * width + cell.x + by;
  return next < 0 || next >= width * cell.table.childCount ? null : goTo(tr, cell, Math.floor(next / width), next % width);
});

/** @type {(way: 'up' | 'down') => Command} Browsers would go to the cell beside it. */
export const alongColumn = way => (state, dispatch, view) => inTable((tr, cell) => {
  const by = way === 'up' ? -1 : 1;
  if (!view?.endOfTextblock(way)) return null;
  if (cell.table.maybeChild(cell.y + by)) return goTo(tr, cell, cell.y + by, cell.x);
  return tr.setSelection(Selection.near(tr.doc.resolve(by < 0 ? cell.start : cell.end), by));
})(state, dispatch);

/** The next row may be a new one. An empty last row leads out of the table. */
export const nextRow = inTable((tr, cell) => {
  if (cell.y < cell.table.childCount - 1) return goTo(tr, cell, cell.y + 1, 0);
  if (cell.y === 0 || cell.table.child(cell.y).children.some(each => each.content.size)) return addRow(tr, cell);
  if (!tr.doc.nodeAt(cell.end)?.eq(paragraph.create())) tr.insert(cell.end, paragraph.create());
  return deleteRow(tr.setSelection(Selection.near(tr.doc.resolve(cell.end))), cell);
});

/** Deleting across cells would join them, and move the others to wrong columns. */
export const emptyCells = inTable((tr, cell) => {
  const { from, to, $from, $to } = tr.selection;
  if ($from.sameParent($to) || to > cell.end) return null;
  tr.doc.nodesBetween(from, to, (node, pos) => {
    if (node.isInline) tr.delete(tr.mapping.map(Math.max(from, pos)), tr.mapping.map(Math.min(to, pos + node.nodeSize)));
  });
  return tr.setSelection(Selection.near(tr.doc.resolve(from)));
});

/** Fills up the rows that cutting or pasting has left shorter than others. */
export const evenRows = new Plugin({
  appendTransaction(_, old, { doc, tr }) {
    if (doc === old.doc) return null;
    doc.descendants((node, pos) => {
      if (node.type !== table) return !node.isTextblock;
      const width = Math.max(1, ...node.children.map(row => row.childCount));
      node.forEach((row, offset) => {
        if (row.childCount < width) tr.insert(tr.mapping.map(pos + offset + row.nodeSize), cells(width - row.childCount));
      });
      return false;
    });
    return tr.docChanged ? tr : null;
  },
  props: {
    handleDOMEvents: {
      // Safari also sends this for shortcuts. AltGr counts as Ctrl and Alt.
      keypress(view, { charCode, metaKey, ctrlKey, altKey }) {
        if (charCode && !metaKey && (!ctrlKey || altKey)) emptyCells(view.state, view.dispatch);
      },
    },
  },
});
