// Uploads the files that are chosen, dropped or pasted, also those within pasted text.

import { settled } from './elements.js';

/** @import { Host, Surface, Words } from './main.js' */
/** @typedef {{ src: string, alt: string, pos?: number }} Picture One of a pasted text that has no address on the web. */

/** @param {string} name The name of a file. Pictures and videos stand side by side. */
export const isTile = name => /\.(jpe?g|png|gif|webp|hei[cf]|avif|mp4|m4v|mov|webm)$/i.test(name);

/**
 * The HTML of Word only names files on the author's disk. Its RTF has their bytes, in the same order.
 * @param {string} rtf
 */
const picturesIn = rtf => [...rtf.matchAll(/\\(png|jpeg)blip[\s\S]{0,200}?[}\s]((?:89504e47|ffd8ff)[\da-f\s]+)/gi)].map(([, type, hex]) =>
  new File([Uint8Array.from(hex.replace(/\s/g, '').match(/../g) ?? [], pair => Number.parseInt(pair, 16))], `image.${type}`));

/** @param {string} address */
function fileOf(address) {
  const [head, type] = /^data:image\/(png|jpe?g|gif|webp|avif);base64,/i.exec(address) ?? [];
  try {
    return head ? new File([Uint8Array.from(atob(address.slice(head.length)), sign => sign.charCodeAt(0))], `image.${type}`) : null;
  } catch {
    return null; // it is damaged, and is named as missing
  }
}

/**
 * @param {Host} host
 * @param {Words} words
 * @param {() => Surface} surface The one in use.
 */
export function uploads(host, words, surface) {
  const { form, fault } = host;
  const takesFiles = form.elements.namedItem('Files') !== null;
  /** @type {Set<Promise<boolean>>} */
  const running = new Set();

  /** @type {(file: File, place: ReturnType<Surface['reserve']>[0], script: Promise<typeof import('/js/upload.js')>) => Promise<boolean>} */
  async function send(file, place, script) {
    let link = '';
    try {
      link = await (await script).upload(form, file, place.element);
    } catch (error) {
      fault.append(`${file.name}: ${/** @type {Error} */ (error).cause ?? host.uploadFailed} `);
    }
    await settled(host);
    place.finish(link);
    return link !== '';
  }

  /**
   * @param {File[]} files
   * @param {boolean} isAttached They were chosen or dropped, not pasted.
   * @param {(number | undefined)[]} [positions] Without them, the files go to the caret.
   */
  function attach(files, isAttached, positions) {
    fault.textContent = files.length && !takesFiles ? words.NoFiles : '';
    if (!files.length || !takesFiles || host.text.readOnly) return;
    const script = import('/js/upload.js'); // once, because several imports can end in any order
    for (const [i, place] of surface().reserve(files, isAttached, positions).entries()) {
      const job = send(files[i], place, script).finally(() => running.delete(job));
      running.add(job);
      host.track(job);
    }
  }

  /**
   * Uploads the pictures whose bytes the clipboard has, and names the others.
   * @param {Picture[]} pictures
   * @param {string} rtf
   */
  function takePictures(pictures, rtf) {
    if (!pictures.length) return;
    const embedded = picturesIn(rtf);
    const files = pictures.map(({ src }, i) => fileOf(src) ?? (embedded.length === pictures.length ? embedded[i] : null));
    attach(files.filter(file => file !== null), false, pictures.filter((_, i) => files[i]).map(({ pos }) => pos));
    const missing = pictures.flatMap(({ src, alt }, i) => (files[i] ? [] : alt || /[\w-]+\.\w+$/.exec(src.slice(-60))?.[0] || `#${i + 1}`));
    if (missing.length) fault.textContent = takesFiles ? `${words.Missing} ${missing.join(', ')} ` : words.NoFiles;
  }

  return { attach, takePictures, running };
}
