// What is pasted or dropped into rich text.

import { closeHistory } from 'prosemirror-history';
import { Plugin, Selection, TextSelection } from 'prosemirror-state';
import { addressOf, paste } from './markdown/index.js';
import { commandOf } from './rich-formats.js';

/** @import { EditorView } from 'prosemirror-view' */

/** @param {ReturnType<typeof import('./files.js').uploads>} files */
export function clipboard(files) {
  let wantsPlain = false;

  /** @type {(view: EditorView, html: string, plain: string, rtf: string) => void} */
  function put(view, html, plain, rtf) {
    const tr = closeHistory(view.state.tr);
    const pictures = paste(tr, html, plain);
    view.dispatch(tr);
    files.takePictures(pictures, rtf);
    view.dispatch(view.state.tr.scrollIntoView());
  }

  /**
   * Leaves the event to ProseMirror if the text comes from there, or is wanted without formats.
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
    else if (wantsPlain || !(html || plain) || (html.includes('data-pm-slice') && !/<img(?![^>]*data-image)/.test(html))) return;
    else if (!address || !commandOf('Link', address)(view.state, view.dispatch))
      put(view, data.types.includes('vscode-editor-data') ? '' : html, plain, rtf);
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
          if (event.inputType !== 'insertText' || !event.cancelable || !/\S\s*\n|[*`~\]].*[*`~)]/.test(event.data ?? '')) return;
          event.preventDefault();
          document.dispatchEvent(new Event('selectionchange'));
          put(view, '', event.data ?? '', '');
        },
      },
    },
  });
}
