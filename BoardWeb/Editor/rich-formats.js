// What the tools do to rich text.

import { setBlockType, toggleMark, wrapIn } from 'prosemirror-commands';
import { liftListItem, wrapRangeInList } from 'prosemirror-schema-list';
import { AllSelection, NodeSelection, Selection, TextSelection } from 'prosemirror-state';
import { pastesOf, schema } from './markdown/index.js';
import { newTable, tableTools } from './rich-tables.js';

/** @import { Node, NodeType } from 'prosemirror-model' */
/** @import { Command, EditorState } from 'prosemirror-state' */

const { nodes, marks } = schema;

/**
 * The innermost node of these types that is selected or contains the caret.
 * @param {EditorState} state
 * @param {NodeType[]} types
 */
export function enclosing({ selection }, ...types) {
  const { $from } = selection;
  if (selection instanceof NodeSelection && types.includes(selection.node.type)) return { node: selection.node, pos: $from.pos };
  for (let depth = $from.depth; depth > 0; depth--)
    if (types.includes($from.node(depth).type)) return { node: $from.node(depth), pos: $from.before(depth) };
  return null;
}

/**
 * @param {EditorState} state
 * @returns {Record<string, string>} The tools that apply at the caret, with their values.
 */
export function formatsAt(state) {
  const { $from, from, to, empty } = state.selection;
  const here = empty ? (state.storedMarks ?? $from.marks()) : ($from.nodeAfter?.marks ?? []);
  /** @param {string} name */
  const has = name => (empty ? !!marks[name].isInSet(here) : state.doc.rangeHasMark(from, to, marks[name]));
  /** @param {string} name */
  const attrs = name => enclosing(state, nodes[name])?.node.attrs;
  /** @type {(name: string, key: string) => string | undefined} */
  const value = (name, key) => attrs(name) && (attrs(name)?.[key] ?? '');
  const list = enclosing(state, nodes.bullet_list, nodes.ordered_list)?.node.type;
  const isTask = typeof attrs('list_item')?.checked === 'boolean';
  return Object.fromEntries(Object.entries({
    Bold: has('strong'),
    Italic: has('em'),
    Strike: has('strike'),
    Code: has('code'),
    Spoiler: has('spoiler') || !!attrs('spoiler_block'),
    Link: marks.link.isInSet(here)?.attrs.href,
    Heading: attrs('heading')?.level === 1,
    Subheading: attrs('heading')?.level > 1,
    Quote: !!attrs('blockquote'),
    CodeBlock: !!attrs('code_block'),
    List: !isTask && list === nodes.bullet_list,
    Numbers: !isTask && list === nodes.ordered_list,
    Tasks: isTask,
    Done: isTask && `${value('list_item', 'checked')}`,
    Cells: !!attrs('table'),
    Description: value('image', 'alt'),
    Language: value('code_block', 'language'),
    Summary: value('details', 'title'),
  }).filter(([, found]) => found || found === '').map(([tool, found]) => [tool, `${found}`]));
}

/** @type {(type: NodeType, name: string, value: unknown) => Command} */
const setAttribute = (type, name, value) => (state, dispatch) => {
  const found = enclosing(state, type);
  if (!found) return false;
  const tr = state.tr.setNodeAttribute(found.pos, name, value);
  // The next key would replace a selected picture.
  dispatch?.(type.isInline ? tr.setSelection(TextSelection.create(tr.doc, found.pos + 1)) : tr);
  return true;
};

/** @type {(type: NodeType) => Command} */
const toggleAround = type => (state, dispatch) => {
  const range = state.selection.$from.blockRange(state.selection.$to, node => node.type === type);
  if (!range) return wrapIn(type)(state, dispatch);
  dispatch?.(state.tr.lift(range, range.depth - 1));
  return true;
};

/** @type {(type: NodeType, checked: false | null) => Command} */
const makeList = (type, checked) => (state, dispatch) => {
  const { tr, selection: { $from, $to } } = state;
  const [list, range] = [enclosing(state, nodes.bullet_list, nodes.ordered_list), $from.blockRange($to)];
  if (list) tr.setNodeMarkup(list.pos, type);
  else if (!range || !wrapRangeInList(tr, range, type)) return false;
  tr.doc.nodesBetween(tr.selection.from, tr.selection.to, (node, pos) => {
    if (node.type === nodes.list_item && pos > (list?.pos ?? -1)) tr.setNodeAttribute(pos, 'checked', checked);
  });
  dispatch?.(tr);
  return true;
};

/** @type {(node: Node) => Command} It replaces no words. */
const addBlock = node => ({ tr, selection: { $to } }, dispatch) => {
  const at = $to.depth === 1 && !$to.parent.content.size ? $to.before() : $to.after(1);
  tr.insert(at, at === tr.doc.content.size ? [node, nodes.paragraph.create()] : node);
  dispatch?.(tr.setSelection(Selection.findFrom(tr.doc.resolve(at), 1, true) ?? tr.selection).scrollIntoView());
  return true;
};

/** @type {Command} Several paragraphs become the lines of one block. Pictures stay as their Markdown. */
function makeCode({ tr, doc, selection: { $from, $to } }, dispatch) {
  const range = $from.blockRange($to);
  if (!range?.parent.canReplaceWith(range.startIndex, range.endIndex, nodes.code_block)) return false;
  const lines = doc.textBetween(range.start, range.end, '\n', leaf =>
    (leaf.attrs.src ? `![${leaf.attrs.alt}](${leaf.attrs.src})` : leaf.textContent || '\n'));
  tr.replaceWith(range.start, range.end, nodes.code_block.create(null, lines ? schema.text(lines) : null));
  dispatch?.(tr.setSelection(TextSelection.create(tr.doc, range.start + 1 + lines.length)));
  return true;
}

/** @type {(level: number) => Command} A heading has one line, so breaks become spaces. */
const makeHeading = level => ({ tr, doc, selection: { from, to } }, dispatch) => {
  doc.nodesBetween(from, to, (block, start) => {
    block.forEach((node, offset) => {
      if (node.type === nodes.hard_break) tr.insertText(' ', start + offset + 1, start + offset + 2);
    });
  });
  dispatch?.(tr.setBlockType(from, to, nodes.heading, { level }));
  return true;
};

/** @type {(href: string) => Command} Links the selection, or changes the link at the caret. An empty address removes it. */
const setLink = href => ({ tr, doc, selection }, dispatch) => {
  let { from, to } = selection;
  if (selection.$from.parent.type.spec.code) return false;
  const old = selection.empty ? marks.link.isInSet(selection.$from.marks()) : null;
  while (old?.isInSet(doc.nodeAt(from - 1)?.marks ?? [])) from--;
  while (old?.isInSet(doc.nodeAt(to)?.marks ?? [])) to++;
  if (from === to && href) to = tr.insertText(href.replace(/^mailto:/, '')).selection.to;
  tr.removeMark(from, to, marks.link);
  // A double click on Windows also selects the space after a word.
  if (href) tr.addMark(from, tr.doc.textBetween(from, to).endsWith(' ') ? to - 1 : to, marks.link.create({ href }));
  dispatch?.(tr.setSelection(Selection.near(tr.doc.resolve(to), -1)).removeStoredMark(marks.link));
  return true;
};

/** @type {(tool: string, value: string) => Command} */
export const commandOf = (tool, value) => (given, dispatch, view) => {
  // A selection of everything begins outside of all blocks.
  const inner = () => given.tr.setSelection(TextSelection.between(given.selection.$from, given.selection.$to));
  const state = given.selection instanceof AllSelection ? given.apply(inner()) : given;
  const formats = formatsAt(state);
  const isOn = tool in formats;
  const [plain, unlist] = [setBlockType(nodes.paragraph), liftListItem(nodes.list_item)];
  const isBlock = enclosing(state, nodes.spoiler_block) || !(isOn || state.selection.$from.sameParent(state.selection.$to));
  /** @type {Record<string, Command>} */
  const commands = {
    Bold: toggleMark(marks.strong),
    Italic: toggleMark(marks.em),
    Strike: toggleMark(marks.strike),
    Code: toggleMark(marks.code),
    Spoiler: isBlock ? toggleAround(nodes.spoiler_block) : toggleMark(marks.spoiler),
    Link: setLink(value),
    Paragraph: formats.Quote && !plain(state) ? toggleAround(nodes.blockquote) : plain,
    Heading: isOn ? plain : makeHeading(1),
    Subheading: isOn ? plain : makeHeading(2),
    CodeBlock: isOn ? plain : makeCode,
    Quote: toggleAround(nodes.blockquote),
    List: isOn ? unlist : makeList(nodes.bullet_list, null),
    Numbers: isOn ? unlist : makeList(nodes.ordered_list, null),
    Tasks: isOn ? unlist : makeList(nodes.bullet_list, false),
    Done: setAttribute(nodes.list_item, 'checked', formats.Done !== 'true'),
    Details: wrapIn(nodes.details, { title: value }),
    Summary: setAttribute(nodes.details, 'title', value),
    Description: setAttribute(nodes.image, 'alt', value),
    Language: setAttribute(nodes.code_block, 'language', value.replace(/[\s`]/g, '')),
    Rule: addBlock(nodes.horizontal_rule.create()),
    Table: addBlock(newTable()),
    ...tableTools,
    Emoji() {
      dispatch?.(state.tr.insertText(value));
      return true;
    },
    Insert() {
      const { tr } = state;
      pastesOf(state, '', value, 'Markdown')[0].change(tr);
      dispatch?.(tr.scrollIntoView());
      return true;
    },
  };
  return commands[tool](state, dispatch, view);
};
