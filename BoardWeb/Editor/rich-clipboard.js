// What is pasted or dropped into rich text.

import { closeHistory } from 'prosemirror-history';
import { Plugin, Selection, TextSelection } from 'prosemirror-state';
import { ReplaceStep } from 'prosemirror-transform';
import { addressOf, htmlOf, pastesOf } from './markdown/index.js';
import { commandOf } from './rich-formats.js';

/** @import { EditorView } from 'prosemirror-view' */
/** @import { Transaction } from 'prosemirror-state' */

/** More than a key or a spoken word: several lines, an indentation, or signs that would format as they are typed. */
const isPasted = /\S\s*\n|\t.|\s\s\S|[*_`~|$:@[].*[*_`~|$:")]/;

/**
 * Brings back an earlier document. What it has in common with the current one stays, with the places of running uploads.
 * @param {Transaction} tr
 * @param {import('prosemirror-model').Node} doc
 */
function restored(tr, doc) {
  const [start, end] = [tr.doc.content.findDiffStart(doc.content), tr.doc.content.findDiffEnd(doc.content)];
  if (start === null || !end) return tr;
  const overlap = Math.max(0, start - Math.min(end.a, end.b));
  return tr.step(new ReplaceStep(start, end.a + overlap, doc.slice(start, end.b + overlap)));
}

/**
 * @param {ReturnType<typeof import('./files.js').uploads>} files
 * @param {import('./readings.js').Offer} offer
 */
export function clipboard(files, offer) {
  let wantsPlain = false;

  /** @type {(view: EditorView, html: string, plain: string, rtf: string, wanted?: 'Text' | 'Markdown') => void} */
  function put(view, html, plain, rtf, wanted) {
    const { doc, selection, storedMarks } = view.state;
    const pastes = pastesOf(view.state, html, plain, wanted);

    /** @param {(typeof pastes)[number]} paste It takes the place of the one before, in a step that can be undone by itself. */
    function show(paste) {
      const tr = restored(closeHistory(view.state.tr), doc);
      const pictures = paste.change(tr.setSelection(selection.getBookmark().resolve(tr.doc)).setStoredMarks(storedMarks));
      view.dispatch(tr);
      files.takePictures(pictures, rtf);
      offer(pastes.filter(other => other !== paste).map(other => ({ name: other.name, choose: () => show(other) })));
      view.focus();
      view.dispatch(closeHistory(view.state.tr).scrollIntoView());
    }
    // Undoing once then shows the second reading.
    for (const paste of pastes.slice(0, wanted ? 1 : 2).reverse()) show(paste);
  }

  /**
   * Leaves the event to ProseMirror if the text comes from there.
   * @type {(view: EditorView, event: Event, data: DataTransfer | null) => void}
   */
  function take(view, event, data) {
    if (!data || !view.editable) return;
    const [html, plain, rtf] = ['html', 'plain', 'rtf'].map(type => data.getData(`text/${type}`).replace(/\r\n?/g, '\n'));
    const { selection, doc } = view.state;
    const words = selection instanceof TextSelection ? doc.textBetween(selection.from, selection.to) : '';
    const address = words.trim() && !words.includes('://') && /^https?:\/\/\S+$/.test(plain.trim()) && addressOf(plain.trim());
    // Office programs add a picture of a copied text.
    if (data.files.length && (!plain || event.type === 'drop')) files.attach([...data.files], event.type === 'drop');
    else if (wantsPlain && plain) put(view, '', plain, '', 'Text');
    else if (data.types.includes('text/markdown')) put(view, '', plain, '', 'Markdown');
    else if (!(html || plain) || (html.includes('data-pm-slice') && !/<img(?![^>]*data-image)/.test(html))) return;
    else if (!address || !commandOf('Link', address)(view.state, view.dispatch))
      put(view, htmlOf(html, data.getData('vscode-editor-data')), plain, rtf);
    event.preventDefault();
  }

  return new Plugin({
    props: {
      handleDOMEvents: {
        keydown(_, event) {
          wantsPlain = event.shiftKey && (event.ctrlKey || event.metaKey);
        },
        keyup() {
          wantsPlain = false;
        },
        paste: (view, event) => take(view, event, event.clipboardData),
        drop(view, event) {
          if (view.dragging) return;
          const at = view.posAtCoords({ left: event.clientX, top: event.clientY });
          if (at) view.dispatch(view.state.tr.setSelection(Selection.near(view.state.doc.resolve(at.pos))));
          view.focus();
          take(view, event, event.dataTransfer);
        },
        // The keyboards of phones send their clipboard as typed text.
        beforeinput(view, event) {
          if (event.inputType !== 'insertText' || !event.cancelable || !isPasted.test(event.data ?? '')) return;
          event.preventDefault();
          document.dispatchEvent(new Event('selectionchange'));
          put(view, '', event.data ?? '', '');
        },
      },
    },
  });
}
