// Writing in rich text. It takes the place of the form's field, and writes every change into it.

import { dropCursor } from 'prosemirror-dropcursor';
import { gapCursor } from 'prosemirror-gapcursor';
import { history } from 'prosemirror-history';
import { EditorState, Selection } from 'prosemirror-state';
import { EditorView } from 'prosemirror-view';
import { part, storedIn } from './elements.js';
import { replay, takeCaret } from './handover.js';
import { parse, schema, serialize, typing } from './markdown/index.js';
import { clipboard } from './rich-clipboard.js';
import { places, reserve } from './rich-files.js';
import { commandOf, formatsAt } from './rich-formats.js';
import { keys, lastParagraph } from './rich-keys.js';
import { looks } from './rich-looks.js';
import { replacing } from './rich-replacing.js';
import { evenRows } from './rich-tables.js';

/** @import { Host, Step, Surface, Words } from './main.js' */

/**
 * @param {Host} host
 * @param {Words} words
 * @param {ReturnType<typeof import('./files.js').uploads>} files
 * @param {import('./readings.js').Offer} offer
 * @param {() => void} moved Is called when the formats at the caret may have changed.
 * @returns {Surface & { show(typed?: Step[]): void, hide(): void }} With the steps of a text that was just typed, its keys are repeated.
 */
export function richSurface(host, words, files, offer, moved) {
  const { form, text, fault } = host;
  const { id } = text;
  const label = part(form, `label[for="${id}"]`);
  const stored = storedIn(text);
  const plugins = [
    clipboard(files, offer), ...typing(), gapCursor(), ...keys, history(), dropCursor({ color: 'currentColor' }), evenRows, lastParagraph,
    replacing, places, looks(words),
  ];
  /** The text of the field that the view shows. */
  let shown = '';
  /** @type {{ doc: unknown, end: number } | undefined} The text right after a suggestion was taken. */
  let completed;
  label.id = `${id}-label`;
  const view = new EditorView(null, {
    state: EditorState.create({ schema, plugins }),
    editable: () => !text.readOnly,
    scrollMargin: 16,
    attributes: ({ doc }) => ({
      id,
      class: 'prose',
      role: 'textbox',
      tabindex: '0',
      dir: doc.content.size > 2 ? 'auto' : document.dir,
      'aria-multiline': 'true',
      'aria-required': 'true',
      'aria-labelledby': label.id,
    }),
    // Punctuation replaces the space after a suggestion.
    handleTextInput({ state, dispatch }, from, to, typed) {
      if (state.doc !== completed?.doc || from !== completed.end || !/^[,.!?;]$/.test(typed)) return false;
      dispatch(state.tr.insertText(typed, from - 1, to));
      return true;
    },
    dispatchTransaction(tr) {
      if (tr.docChanged && text.readOnly) return;
      view.updateState(view.state.apply(tr));
      // Chromium reports the caret of an empty text in its paragraph, but would type before blocks that were inserted above it.
      if (tr.before.content.size === 2 && tr.doc.childCount > 1 && view.hasFocus() && !view.composing) {
        const { node, offset } = view.domAtPos(view.state.selection.head);
        getSelection()?.collapse(node, offset);
      }
      if (tr.docChanged) {
        text.value = serialize(view.state.doc);
        shown = text.value;
        text.dispatchEvent(new Event('input', { bubbles: true }));
      }
      moved();
      view.dom.dispatchEvent(new Event('caret'));
    },
  });

  /** @param {string} markdown */
  function read(markdown) {
    const doc = parse(markdown, stored);
    const waiting = places.getState(view.state) ?? [];
    const state = EditorState.create({ doc, plugins });
    const ended = state.apply(state.tr.setMeta(places, { add: waiting.map(place => ({ ...place, pos: doc.content.size })) }));
    view.updateState(ended.apply(ended.tr.setSelection(Selection.atEnd(ended.doc))));
    shown = markdown;
  }

  // A draft from another device replaces the text.
  for (const type of ['input', 'change']) text.addEventListener(type, () => text.hidden && text.value !== shown && read(text.value));
  new MutationObserver(() => view.setProps({})).observe(text, { attributeFilter: ['readonly'] });
  label.addEventListener('click', () => text.hidden && view.focus());
  // The browser cannot point at a hidden field.
  text.addEventListener('invalid', event => {
    if (!text.hidden) return;
    event.preventDefault();
    const message = new Text(text.validationMessage);
    fault.replaceChildren(message);
    text.addEventListener('input', () => message.remove(), { once: true });
    view.focus();
  });

  return {
    element: view.dom,
    show(typed) {
      const { value, selectionStart, selectionEnd } = text;
      const hasFocus = document.activeElement === text;
      const steps = hasFocus && selectionStart === value.length ? typed : undefined;
      if (value !== shown) read(steps ? '' : value);
      text.removeAttribute('id');
      text.after(view.dom);
      if (steps) replay(view, value, steps);
      else if (hasFocus && value) takeCaret(view, value, selectionStart, selectionEnd, markdown => parse(markdown, stored));
      if (hasFocus) view.focus();
      text.hidden = true;
      if (hasFocus && value) view.dispatch(view.state.tr.scrollIntoView());
    },
    hide() {
      text.hidden = false;
      if (view.hasFocus()) text.focus({ preventScroll: true });
      view.dom.remove();
      text.id = id;
    },
    focus: () => view.focus(),
    use(tool, value = '') {
      // The browser reports a new selection a moment after the key that made it.
      document.dispatchEvent(new Event('selectionchange'));
      commandOf(tool, value)(view.state, view.dispatch, view);
    },
    formats: () => formatsAt(view.state),
    reserve: (...all) => reserve(view, ...all),
    caret: () => view.coordsAtPos(view.state.selection.from),
    before() {
      const { $from, empty } = view.state.selection;
      const isCode = $from.parent.type.spec.code || schema.marks.code.isInSet($from.marks());
      // A caret that only passes through a name suggests nothing.
      const isInWord = /^[\w"]/.test($from.nodeAfter?.text ?? '');
      return empty && !isCode && !isInWord ? $from.parent.textBetween(0, $from.parentOffset, '\n', '\n') : '';
    },
    complete(length, markdown) {
      const { tr, selection: { from } } = view.state;
      if (markdown[0] !== '[') tr.insertText(`${markdown} `, from - length, from);
      else tr.replaceWith(from - length, from, parse(markdown).child(0).content.addToEnd(schema.text(' ')));
      view.dispatch(tr);
      completed = { doc: view.state.doc, end: view.state.selection.from };
    },
    quote(markdown, next, isWriting) {
      const { tr, doc, selection: { $from } } = view.state;
      const { content } = parse(markdown);
      const end = doc.content.size;
      const answer = schema.nodes.paragraph.create(null, next ? schema.text(next) : null);
      if (isWriting) tr.insert($from.before(1), content);
      else tr.replaceWith(doc.lastChild?.nodeSize === 2 ? end - 2 : end, end, content.addToEnd(answer));
      view.dispatch((isWriting ? tr : tr.setSelection(Selection.atEnd(tr.doc))).scrollIntoView());
    },
  };
}
