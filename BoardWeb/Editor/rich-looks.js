// How rich text shows mentions, rows of pictures, tasks and folded parts.

import { Plugin } from 'prosemirror-state';
import { Decoration, DecorationSet } from 'prosemirror-view';
import { make } from './elements.js';
import { schema } from './markdown/index.js';
import { places } from './rich-files.js';

/** @import { NodeViewConstructor } from 'prosemirror-view' */

const mentions = /(?<![\w.%+/@-])@("[^"]{1,45}"|[\p{L}\p{N}._~-]*[\p{L}\p{N}])/gu;

/** @param {import('prosemirror-state').EditorState} state */
function decorations(state) {
  /** @type {Decoration[]} */
  const all = [];
  state.doc.descendants((node, pos) => {
    if (node.text && !schema.marks.code.isInSet(node.marks))
      for (const { index, 0: name } of node.text.matchAll(mentions))
        all.push(Decoration.inline(pos + index, pos + index + name.length, { class: 'mention' }));
    if (node.type === schema.nodes.paragraph && !node.children.some(child => child.text?.trim())) {
      const waiting = places.getState(state)?.filter(place => place.pos > pos && place.pos < pos + node.nodeSize) ?? [];
      if (waiting.length + node.children.filter(child => child.type === schema.nodes.image).length > 1)
        all.push(Decoration.node(pos, pos + node.nodeSize, { class: 'tiles' }));
    }
    return !node.type.spec.code;
  });
  return DecorationSet.create(state.doc, all);
}

/** @param {import('./main.js').Words} words */
export function looks(words) {
  /** @type {NodeViewConstructor} */
  const item = ({ attrs: { checked } }, view, position) => {
    const dom = make('li');
    if (checked === null) return { dom, contentDOM: dom };
    const [holder, contentDOM] = [make('span', { contentEditable: 'false' }), make('div')];
    // With the keyboard, a button of the toolbar does the same.
    holder.append(make('input', {
      type: 'checkbox',
      checked,
      tabIndex: -1,
      ariaLabel: words.Done,
      onmousedown: event => event.preventDefault(),
      onclick(event) {
        event.preventDefault();
        view.dispatch(view.state.tr.setNodeAttribute(position() ?? 0, 'checked', !checked));
      },
    }));
    dom.className = 'task';
    dom.append(holder, contentDOM);
    return { dom, contentDOM };
  };

  /** @type {NodeViewConstructor} It stays unfolded, so that the caret can reach its text. */
  const section = node => {
    const dom = make('div');
    dom.dataset.caption = node.attrs.title || (node.type === schema.nodes.details ? words.Details : words.Spoiler);
    return { dom, contentDOM: dom };
  };

  return new Plugin({ props: { decorations, nodeViews: { list_item: item, details: section, spoiler_block: section } } });
}
