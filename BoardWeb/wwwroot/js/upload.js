// Sends the files of a form, one after the other, and shows their progress. The editor loads it with the first file.

/** @type {Promise<typeof import('./request.js')>} */
const requests = import(`${document.querySelector('link[href^="/js/request.js"]')?.getAttribute('href')}`);

/** Smaller files are sent in one request without asking first. No limit of the board is lower. 1 MiB. */
const smallBytes = 1 << 20;

/** The attempts for one request. With pauses of 1 to 30 s they last about five minutes. Time without a network does not count. */
const maxAttempts = 14;

/** @typedef {{ ticket: string, offset: number, length: number }} Piece */
/** @typedef {{ status: number, text: string, fields: Piece & { detail?: string, missing?: number, markdown: string } }} Answer */

/**
 * @typedef {object} Transfer
 * @property {HTMLFormElement} form
 * @property {File} file
 * @property {AbortSignal} signal
 * @property {(bytes: number) => void} showProgress
 * @property {(isRefused: boolean) => void} showPause
 */

/** @type {Promise<unknown>} */
let queue = Promise.resolve();
let open = 0;
addEventListener('beforeunload', event => {
  if (open) event.preventDefault();
});

/**
 * Fails with the board's reason as the cause, if there is one.
 * @param {HTMLFormElement} form
 * @param {File} file
 * @param {HTMLElement} [place] Shows the progress. Without it, that is below the text.
 * @returns {Promise<string>} The Markdown of the file; empty if its author has cancelled it.
 */
export async function upload(form, file, place) {
  const stop = new AbortController();
  const { row, ...view } = addRow(form, file, () => stop.abort());
  (place ?? form.querySelector('.bar')?.parentElement)?.append(row);
  const sent = queue.then(() => send({ form, file, signal: stop.signal, ...view }));
  queue = sent.catch(() => {});
  open++;
  try {
    return await Promise.race([sent, new Promise(done => stop.signal.addEventListener('abort', () => done('')))]);
  } finally {
    open--;
    const text = form.querySelector('.compose > [aria-autocomplete]:not([hidden])');
    if (row.contains(document.activeElement) && text instanceof HTMLElement) text.focus();
    // The editor removes its own place. In Chromium, an empty one would end the word that an input method builds beside it.
    if (place) row.querySelector('button')?.setAttribute('disabled', '');
    else row.remove();
  }
}

/**
 * @param {HTMLFormElement} form
 * @param {File} file
 * @param {() => void} stop
 */
function addRow(form, file, stop) {
  const box = /** @type {HTMLElement} */ (form.querySelector('.compose'));
  const [progress, retrying, cancel, unavailable] = `${box.dataset.upload}`.split('|');
  const row = Object.assign(document.createElement('div'), { className: 'upload' });
  const name = Object.assign(document.createElement('span'), { textContent: file.name, dir: 'auto' });
  const state = Object.assign(document.createElement('span'), { className: 'hint' });
  const bar = Object.assign(document.createElement('progress'), { max: file.size || 1, ariaLabel: file.name });
  const button = Object.assign(document.createElement('button'), { type: 'button', className: 'quiet', textContent: cancel });
  button.ariaLabel = `${cancel}: ${file.name}`;
  button.addEventListener('click', stop);
  row.append(name, state, bar, button);
  const percent = new Intl.NumberFormat(document.documentElement.lang || undefined, { style: 'percent' });
  const number = new Intl.NumberFormat(document.documentElement.lang || undefined, { maximumFractionDigits: file.size < 1e7 ? 1 : 0 });
  /** @param {number} bytes */
  const showProgress = bytes => {
    bar.value = bytes;
    row.dataset.percent = percent.format(bar.position);
    state.textContent = progress.replace('{0}', number.format(bytes / 1e6)).replace('{1}', number.format(Math.max(file.size / 1e6, 0.1)));
  };
  /** @param {boolean} isRefused */
  const showPause = isRefused => {
    bar.removeAttribute('value');
    state.textContent = isRefused ? unavailable : retrying;
  };
  showProgress(0);
  return { row, showProgress, showPause };
}

/** @param {Transfer} transfer */
async function send(transfer) {
  const { file } = transfer;
  const name = `name=${encodeURIComponent(file.name)}`;
  if (file.size > smallBytes) {
    let answer = await ask(transfer, `uploads?${name}&size=${file.size}`);
    if (answer.status === 200) answer = await sendPieces(transfer, answer.fields);
    if (answer.fields.markdown) return answer.fields.markdown;
    // The board wants pictures whole.
    if (answer.status !== 409 || answer.fields.missing !== undefined) throw refusal(answer);
  }
  const whole = await ask(transfer, `file?${name}`, file);
  if (whole.status !== 200) throw refusal(whole);
  return whole.text;
}

/** @param {Answer} answer */
const refusal = answer => new Error(`Status ${answer.status}`, { cause: answer.fields.detail });

/**
 * @param {Transfer} transfer
 * @param {Piece} first
 * @returns {Promise<Answer>} The answer that ends the upload.
 */
async function sendPieces(transfer, first) {
  /** @type {Map<number, Piece>} By offset. */
  const pieces = new Map([[0, first]]);
  /** @type {Map<number, number>} How often the board has missed a piece. */
  const missed = new Map();
  let [piece, furthest, isSaved] = [first, first, false];
  const { request } = await requests;
  // An open upload counts against the quotas.
  const giveUp = () => {
    const headers = { ...headersOf(transfer.form), 'Upload-Ticket': first.ticket };
    request('/write/uploads/cancel', { method: 'POST', headers, keepalive: true }).catch(() => {});
  };
  addEventListener('pagehide', giveUp);
  try {
    for (;;) {
      const answer = await ask(transfer, 'uploads/piece', transfer.file.slice(piece.offset, piece.offset + piece.length), piece);
      const { missing } = answer.fields;
      if (answer.status === 200) {
        pieces.set(answer.fields.offset, answer.fields);
        if (answer.fields.offset > furthest.offset) furthest = answer.fields;
        piece = furthest;
        continue;
      }
      isSaved = Boolean(answer.fields.markdown);
      if (missing === undefined) return answer;
      const times = (missed.get(missing) ?? 0) + 1;
      missed.set(missing, times);
      if (times > maxAttempts) return answer;
      // At first it is probably on its way from another node.
      if (missed.size === 1 || times > 1) await pause(2000, transfer.signal);
      if (missed.size > 1 || times > 1) piece = pieces.get(missing) ?? first;
    }
  } finally {
    removeEventListener('pagehide', giveUp);
    if (!isSaved) giveUp();
  }
}

/** @param {HTMLFormElement} form */
const headersOf = form => ({ RequestVerificationToken: String(new FormData(form).get('__RequestVerificationToken')) });

/**
 * Sends a request, and repeats it while the connection or the node fails.
 * @param {Transfer} transfer
 * @param {string} path
 * @param {Blob} [body]
 * @param {Piece} [piece]
 * @returns {Promise<Answer>}
 */
async function ask(transfer, path, body, piece) {
  const { form, signal } = transfer;
  const headers = { ...headersOf(form), 'Content-Type': 'application/octet-stream', ...(piece && { 'Upload-Ticket': piece.ticket }) };
  /** @param {ProgressEvent} sent */
  const report = sent => transfer.showProgress((piece?.offset ?? 0) + sent.loaded);
  for (let attempts = 1; ; attempts += navigator.onLine ? 1 : 0) {
    const reply = await (await requests).postFile(`/write/${path}`, body, { headers, signal, report });
    const { status, responseText: text } = reply;
    const isJson = reply.getResponseHeader('Content-Type')?.includes('json');
    const answer = { status, text, fields: isJson ? JSON.parse(text) : {} };
    // A limit for the day has no such header, or a long time in it.
    const waitsBriefly = status === 429 && Number(reply.getResponseHeader('Retry-After') ?? Infinity) <= 60;
    if (attempts >= maxAttempts || !(status === 0 || status === 408 || status > 500 || waitsBriefly)) return answer;
    transfer.showPause(status === 503);
    await pause(Math.min(500 * 2 ** attempts, 30_000), signal);
  }
}

/**
 * Ends early if the upload is cancelled, or if the network is back.
 * @param {number} milliseconds
 * @param {AbortSignal} signal
 */
function pause(milliseconds, signal) {
  return new Promise(done => {
    setTimeout(done, milliseconds);
    signal.addEventListener('abort', done, { once: true });
    addEventListener('online', done, { once: true });
  });
}
